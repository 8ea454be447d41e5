package io.pika.node.server.admin;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.net.AllowedHosts;
import io.pika.core.settings.NodeMemory;
import io.pika.core.topology.Topology;
import io.pika.node.control.ControlPlane;
import io.pika.node.control.lease.Lease;
import io.pika.node.notification.pubsub.ChannelKind;
import io.pika.node.notification.pubsub.PubSub;
import io.pika.node.notification.pubsub.Subscriptions;
import io.pika.node.server.NodeServer;
import io.pika.node.server.stats.ProcessMemory;
import io.pika.node.server.stats.Statistics;
import io.pika.proxy.peer.PeerStats;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What {@link AdminHttp} answers: metrics from everywhere in the node, its health, and whether it serves yet. */
public final class NodeAdmin implements AutoCloseable {
  /**
   * Where the answers come from.
   *
   * @param data null on a node without a store
   * @param troubles of the node itself
   * @param freeBytes of the disk
   * @param memory how it is shared out
   * @param tables that slots are led of here
   * @param readinessBlocker what the roles wait for after a start
   */
  public record Sources(NodeServer server, String clusterId, Topology topology, ControlPlane control,
      Lease lease,
      @Nullable DataMetrics data, PeerStats out, PeerStats in, Supplier<List<String>> troubles,
      LongSupplier freeBytes, NodeMemory memory, Supplier<Map<Integer, TableMetrics.Facts>> tables,
      Supplier<Optional<String>> readinessBlocker) {}

  private final AdminHttp http;
  private volatile @Nullable Sources sources;
  private volatile @Nullable NodeMetrics metrics;

  /** Listens at once: until {@link #serve} the node is not ready and says so. */
  public NodeAdmin(InetSocketAddress address, @Nullable String token, AllowedHosts hosts) throws IOException {
    http = new AdminHttp(address, token, hosts).text("/metrics", this::scrape).json("/health", this::health)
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

  public boolean isReady() { return notReadyReason(sources).isEmpty(); }

  private static String notReadyReason(@Nullable Sources from) {
    return from == null
        ? "waiting for the manager's topology"
        : from.control.lifecycle().notReadyReason()
            .or(() -> from.readinessBlocker.get().map(what -> "waiting for " + what)).orElse("");
  }

  private AdminHttp.Page ready() {
    Sources from = sources;
    String reason = notReadyReason(from);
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
    body.put("cluster", from.clusterId);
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
        .gauge("pika.tables", "Tables in this node's topology", () -> from.topology.tables().size())
        .counter("pika.replicas.deleted",
            "Non-empty replicas deleted after their slots moved away",
            from.control::deletedSlots)
        .gauge("pika.lease.remaining.seconds", "Time until the node's lease expires; negative once expired",
            () -> from.lease.remainingMs() / 1e3)
        .gauge("pika.disk.free.bytes", "Free space on the data disk", from.freeBytes::getAsLong)
        .gauge("pika.troubles", "Problems that this node reports",
            () -> from.troubles.get().size() + from.control.troubles().size());
    messages(metrics, from.server.pubSub());
    memory(metrics, from.memory);
    if (from.data != null) {
      from.data.addTo(metrics);
    }
    peers(metrics, "pika.peers.out", "to other nodes", from.out);
    peers(metrics, "pika.peers.in", "from other nodes", from.in);
    return metrics;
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
