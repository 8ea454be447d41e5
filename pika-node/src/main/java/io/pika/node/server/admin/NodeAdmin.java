package io.pika.node.server.admin;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.settings.NodeMemory;
import io.pika.core.topology.Topology;
import io.pika.node.control.ControlPlane;
import io.pika.node.control.lease.Lease;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.executor.Workers;
import io.pika.node.pubsub.ChannelKind;
import io.pika.node.pubsub.PubSub;
import io.pika.node.pubsub.Subscriptions;
import io.pika.node.replica.Replication;
import io.pika.node.server.NodeServer;
import io.pika.node.server.stats.ProcessMemory;
import io.pika.node.server.stats.Statistics;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreStats;
import io.pika.proxy.peer.PeerStats;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** What {@link AdminHttp} answers: metrics from everywhere in the node, its health, and whether it serves yet. */
public final class NodeAdmin implements AutoCloseable {
  /**
   * Where the answers come from.
   *
   * @param troubles of the node itself
   * @param freeBytes of the disk
   * @param memory how it is shared out
   * @param tables that slots are led of here
   */
  public record Sources(NodeServer server, Store store, Topology topology, ControlPlane control, Lease lease,
      Replication replication, PeerStats out, PeerStats in, Supplier<List<String>> troubles,
      LongSupplier freeBytes, NodeMemory memory, Supplier<Map<Integer, TableMetrics.Facts>> tables) {}

  private final AdminHttp http;
  private volatile @Nullable Sources sources;
  private volatile @Nullable NodeMetrics metrics;

  /** Listens at once: until {@link #serve} the node is not ready and says so. */
  public NodeAdmin(InetSocketAddress address, @Nullable String token) throws IOException {
    http = new AdminHttp(address, token).text("/metrics", this::scrape).json("/health", this::health)
        .json("/ready", this::ready);
    http.start();
  }

  /** The node serves. */
  public void serve(Sources from, List<MeterBinder> roles) {
    metrics = metrics(from).bind(roles);
    sources = from;
  }

  private String scrape() {
    NodeMetrics now = metrics;
    return now == null ? "" : now.scrape();
  }

  private AdminHttp.Page ready() {
    Sources from = sources;
    String reason = from == null
        ? "waiting for the manager's topology"
        : from.control.lifecycle().notReadyReason().orElse("");
    return new AdminHttp.Page(reason.isEmpty(),
        Map.of("ready", reason.isEmpty(), "serving", from != null, "reason", reason));
  }

  private AdminHttp.Page health() {
    Sources from = sources;
    if (from == null) {
      return new AdminHttp.Page(false, Map.of("status", "starting", "troubles",
          List.of("waiting for the manager's topology")));
    }
    List<String> troubles = new ArrayList<>(from.troubles.get());
    troubles.addAll(from.control.troubles());
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("status", troubles.isEmpty() ? "ok" : "trouble");
    body.put("troubles", troubles);
    body.put("node", from.server.self());
    body.put("cluster", from.store.identity().clusterId());
    body.put("registered", from.control.isRegistered());
    body.put("topologyVersion", from.topology.version());
    body.put("leaseRemainingMs", Math.max(0, from.lease.remainingMs()));
    body.put("freeDiskBytes", from.freeBytes.getAsLong());
    return new AdminHttp.Page(troubles.isEmpty(), body);
  }

  private static NodeMetrics metrics(Sources from) {
    Statistics statistics = from.server.statistics();
    NodeMetrics metrics = new NodeMetrics(statistics.node(),
        new TableMetrics(statistics, from.topology, from.tables));
    metrics.gauge("pika.connections", "Open client connections", from.server::connectionCount)
        .counter("pika.connections.accepted", "Accepted client connections",
            statistics.connectionsAccepted::sum)
        .counter("pika.connections.rejected", "Clients refused by maxclients",
            statistics.connectionsRejected::sum)
        .counter("pika.connections.cut", "Clients disconnected by a limit", statistics.connectionsCut::sum)
        .counter("pika.long.replies", "Streamed replies produced by this node", from.server::longReplies)
        .counter("pika.long.replies.not.fetched", "Clients disconnected by long-reply-timeout",
            statistics.longRepliesNotFetched::sum)
        .counter("pika.long.replies.broken", "Clients disconnected because a streamed reply failed",
            statistics.longRepliesBroken::sum)
        .counter("pika.protocol.errors", "Clients disconnected for invalid RESP",
            statistics.protocolErrors::sum)
        .counter("pika.passwords.refused", "Logins refused", statistics.passwordsRefused::sum)
        .counter("pika.commands.denied", "Commands denied by ACL rules", statistics.commandsDenied::sum)
        .counter("pika.commands.in.streaks", "Commands served by the fast path",
            statistics.commandsInStreaks::sum)
        .counter("pika.copies.read", "Follower reads served to READONLY connections",
            statistics.copyReads::sum)
        .counter("pika.received.bytes", "Bytes of requests", statistics.bytesIn::sum)
        .gauge("pika.requests.buffered.bytes", "Bytes of requests read and not answered",
            from.server::bufferedRequestBytes)
        .gauge("pika.topology.version", "Applied topology version", from.topology::version)
        .gauge("pika.tables", "Tables known", () -> from.topology.tables().size())
        .counter("pika.replicas.deleted",
            "Non-empty replicas deleted after their slots moved away",
            from.control::deletedSlots)
        .gauge("pika.lease.remaining.seconds", "Time until the node's lease expires; negative once expired",
            () -> from.lease.remainingMs() / 1e3)
        .gauge("pika.disk.free.bytes", "Free space on the data disk", from.freeBytes::getAsLong)
        .gauge("pika.troubles", "Problems that this node reports",
            () -> from.troubles.get().size() + from.control.troubles().size());
    longCommands(metrics, from.server.executor());
    messages(metrics, from.server.pubSub());
    memory(metrics, from.memory);
    store(metrics, from.store);
    replicas(metrics, from.replication);
    handOvers(metrics, from.replication);
    peers(metrics, "pika.peers.out", "to other nodes", from.out);
    peers(metrics, "pika.peers.in", "from other nodes", from.in);
    return metrics;
  }

  private static void longCommands(NodeMetrics metrics, SlotExecutor executor) {
    Workers workers = executor.workers();
    metrics.gauge("pika.long.busy", "Threads that run a long command", workers::busy)
        .gauge("pika.long.waiting", "Long commands that wait for a thread", workers::waiting)
        .gauge("pika.long.standing", "Commands waiting for a slot that a long command has locked",
            executor::standing)
        .counter("pika.long.done", "Completed long commands", workers::done)
        .counter("pika.long.refused", "Long commands refused because the queue was full", workers::refused);
  }

  private static void messages(NodeMetrics metrics, PubSub pubSub) {
    Subscriptions subscriptions = pubSub.subscriptions();
    metrics
        .gauge("pika.pubsub.channels", "Channels that clients of this node are subscribed to",
            () -> subscriptions.size(ChannelKind.CHANNEL) + subscriptions.size(ChannelKind.SHARD))
        .gauge("pika.pubsub.patterns", "Patterns that clients of this node are subscribed to",
            () -> subscriptions.size(ChannelKind.PATTERN))
        .counter("pika.pubsub.published", "Messages published here or sent here by other nodes",
            subscriptions::published)
        .counter("pika.pubsub.delivered", "Messages delivered to this node's subscribers",
            subscriptions::delivered)
        .counter("pika.pubsub.dropped", "Messages dropped because the receiving node was too slow",
            pubSub::dropped);
  }

  private static void memory(NodeMetrics metrics, NodeMemory shares) {
    metrics.gauge("pika.memory.budget.bytes", "Memory budget of the process", shares::budgetBytes)
        .gauge("pika.memory.heap.limit.bytes", "Maximum heap size", shares::heapBytes)
        .gauge("pika.memory.direct.limit.bytes", "Direct memory limit for network buffers",
            shares::directBytes)
        .gauge("pika.memory.data.limit.bytes", "Off-heap memory budget of the store", shares::dataBytes)
        .gauge("pika.memory.resident.bytes", "Resident set size of the process",
            ProcessMemory::residentBytes);
  }

  private static void store(NodeMetrics metrics, Store store) {
    gauge(metrics, store, "pika.log.end.position", "End offset of the node log",
        stats -> stats.log().endPosition());
    gauge(metrics, store, "pika.log.synced.position", "Offset up to which the node log is synced",
        stats -> stats.log().syncedPosition());
    gauge(metrics, store, "pika.log.lag.bytes", "Node log bytes not yet synced to disk",
        stats -> stats.log().endPosition() - stats.log().syncedPosition());
    gauge(metrics, store, "pika.log.segments", "Segment files of the node log",
        stats -> stats.log().segments());
    gauge(metrics, store, "pika.tier.bytes", "Write buffer bytes not yet flushed to RocksDB",
        StoreStats::tierBytes);
    metrics.gauge("pika.snapshots", "Open snapshots for streamed replies", () -> store.snapshots().count())
        .gauge("pika.snapshots.bytes", "Buffered writes retained by snapshots",
            () -> store.snapshots().bytes())
        .counter("pika.snapshots.abandoned", "Snapshots released because their reply was not read",
            () -> store.snapshots().abandoned());
    gauge(metrics, store, "pika.store.bytes", "Size of the RocksDB files", StoreStats::baseBytes);
    gauge(metrics, store, "pika.store.memtable.bytes", "Memory used by RocksDB memtables",
        StoreStats::memtableBytes);
    gauge(metrics, store, "pika.store.cache.bytes", "Memory used by the RocksDB block cache",
        StoreStats::blockCacheBytes);
    gauge(metrics, store, "pika.store.slots", "Slots accessed since startup", StoreStats::slots);
    metrics.counter("pika.log.appends", "Appends to the node log", () -> store.stats().log().appends())
        .counter("pika.log.appends.failed", "Failed appends to the node log",
            () -> store.stats().log().failedAppends())
        .counter("pika.log.syncs", "Syncs of the node log", () -> store.stats().log().syncs())
        .counter("pika.log.sync.seconds", "Time spent syncing the node log",
            () -> store.stats().log().syncNanos() / 1e9)
        .counter("pika.tier.flushes", "Flushes of the write buffer to RocksDB", () -> store.stats().flushes())
        .counter("pika.tier.flushes.failed", "Failed flushes of the write buffer",
            () -> store.stats().failedFlushes());
    readTier(metrics, store);
  }

  private static void replicas(NodeMetrics metrics, Replication replication) {
    metrics
        .gauge("pika.replicas.followed", "Local replicas that follow a leader",
            () -> replication.stats().followed())
        .gauge("pika.replicas.need.copy", "Local replicas that need a full sync",
            () -> replication.stats().needCopy())
        .gauge("pika.replicas.shipped", "Connected followers of slots that this node leads",
            () -> replication.stats().shipped())
        .gauge("pika.replicas.in.step", "In-sync followers of slots that this node leads",
            () -> replication.stats().inStep())
        .counter("pika.replicas.diverged", "Times a local replica had records that its leader lacks",
            () -> replication.stats().diverged())
        .counter("pika.replicas.diverged.records", "Records in the diverged log tails of local replicas",
            () -> replication.stats().divergedRecords())
        .counter("pika.replicas.different",
            "Times a local replica differed from its leader at the same log position",
            () -> replication.stats().different())
        .counter("pika.replicas.compared", "Follower replicas compared with this leader",
            () -> replication.stats().compared())
        .counter("pika.replicas.compared.different", "Follower verifications that found different data",
            () -> replication.stats().comparedDifferent())
        .gauge("pika.replicas.copying", "Local replicas with a queued or running full sync",
            () -> replication.stats().copying())
        .counter("pika.replicas.copied", "Completed full syncs of local replicas",
            () -> replication.stats().copied())
        .counter("pika.replicas.copies.failed", "Full syncs that failed and were retried",
            () -> replication.stats().copiesFailed())
        .counter("pika.replicas.copied.bytes", "Bytes sent and received in full syncs",
            () -> replication.stats().copiedBytes())
        .gauge("pika.replicas.copy.rate.bytes",
            "Current limit on outgoing full syncs in bytes per second; 0 is unlimited",
            () -> replication.stats().copyRate())
        .gauge("pika.acks.waiting", "Slots or slot ranges with replies waiting for followers",
            () -> replication.acknowledgements().stats().waiting())
        .counter("pika.acks.late", "Replies that reached acks-timeout",
            () -> replication.acknowledgements().stats().late())
        .counter("pika.acks.refused", "Writes refused because too few followers were in sync",
            () -> replication.acknowledgements().stats().refused());
  }

  private static void handOvers(NodeMetrics metrics, Replication replication) {
    metrics
        .counter("pika.slots.handed.over",
            "Slot leaderships transferred to other nodes",
            replication::slotsHandedOver)
        .times("pika_slot_hold_seconds",
            "Time that a slot held requests during a leadership transfer",
            replication.holdTimes()::counts, replication.holdTimes()::seconds);
  }

  private static void readTier(NodeMetrics metrics, Store store) {
    gauge(metrics, store, "pika.read.tier.bytes", "Memory reserved by the row cache",
        stats -> stats.reads().reservedBytes());
    gauge(metrics, store, "pika.read.tier.entries", "Keys and elements in the row cache",
        stats -> stats.reads().entries());
    metrics.counter("pika.read.tier.hits", "Row cache hits", () -> store.stats().reads().hits())
        .counter("pika.read.tier.misses", "Row cache misses that went to RocksDB",
            () -> store.stats().reads().misses())
        .counter("pika.read.tier.evictions", "Row cache evictions",
            () -> store.stats().reads().evictions())
        .counter("pika.range.cache.reads", "Key ranges loaded into the range cache",
            () -> store.stats().rangesRead());
    gauge(metrics, store, "pika.range.cache.bytes", "Heap used by the range cache",
        StoreStats::rangeBytes);
    gauge(metrics, store, "pika.key.filter.bytes",
        "Heap used by Bloom filters of stored keys",
        StoreStats::filterBytes);
  }

  private static void gauge(NodeMetrics metrics, Store store, String name, String help,
      ToDoubleFunction<StoreStats> value) {
    metrics.gauge(name, help, () -> value.applyAsDouble(store.stats()));
  }

  private static void peers(NodeMetrics metrics, String prefix, String which, PeerStats stats) {
    metrics.counter(prefix + ".requests", "Requests " + which, stats.requests()::sum)
        .counter(prefix + ".refused", "Requests " + which + " that were refused", stats.refused()::sum)
        .counter(prefix + ".unknown", "Requests " + which + " that were never answered", stats.unknown()::sum)
        .gauge(prefix + ".connections", "Connections " + which, stats.connections()::sum)
        .gauge(prefix + ".pending", "Requests " + which + " without an answer", stats.inFlight()::sum);
  }

  @Override
  public void close() {
    http.close();
    NodeMetrics now = metrics;
    if (now != null) {
      now.close();
    }
  }
}
