package io.pika.node.server.admin;

import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.executor.Workers;
import io.pika.node.replica.Replication;
import io.pika.node.store.Store;
import io.pika.node.store.api.stats.StoreStats;
import java.util.function.ToDoubleFunction;

/** The metrics of the engine, the store and replication. A node without a store has none of them. */
public record DataMetrics(SlotExecutor executor, Replication replication) {
  void addTo(NodeMetrics metrics) {
    longCommands(metrics, executor);
    store(metrics, executor.store());
    replicas(metrics, replication);
    handOvers(metrics, replication);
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
}
