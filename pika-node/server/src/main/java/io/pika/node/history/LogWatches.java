package io.pika.node.history;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.wal.WalException;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Tells blocked consumers that a log has grown. Those of one table share a long poll of the WAL, which rests while the table is suspended. Thread-safe. */
final class LogWatches {
  private final Topology topology;
  private final ChangeSource source;
  /** Guarded by this, like the fields of its values. */
  private final Map<LogId, Watch> watches = new HashMap<>();

  private static final class Watch {
    /** They all wait for more than {@link #end}. */
    final IdentityHashMap<CompletableFuture<Long>, Boolean> waiting = new IdentityHashMap<>();
    final Semaphore changed = new Semaphore(0);
    long end;
  }

  LogWatches(Topology topology, ChangeSource source) {
    this.topology = topology;
    this.source = source;
    topology.listen(this::topologyChanged);
  }

  private synchronized void topologyChanged(TopologyChange change) {
    watches.forEach((log, watch) -> {
      if (change.snapshot() || change.removedTables().contains(log.table())
          || change.tables().stream().anyMatch(table -> table.id() == log.table())) {
        watch.changed.release();
      }
    });
  }

  /** Completes with a committed end after the offset, or fails if there is no telling. Its callbacks must not block. Cancel it to stop waiting. */
  synchronized CompletableFuture<Long> after(LogId log, long committedOffset) {
    Watch watch = watches.computeIfAbsent(log, this::start);
    advance(watch, committedOffset);
    if (watch.end > committedOffset) {
      return CompletableFuture.completedFuture(watch.end);
    }
    CompletableFuture<Long> grown = new CompletableFuture<>();
    watch.waiting.put(grown, true);
    var _ = grown.whenComplete((_, _) -> leave(watch, grown));
    return grown;
  }

  private Watch start(LogId log) {
    Watch watch = new Watch();
    Thread.ofVirtual().name("change-watch").start(() -> poll(log, watch));
    return watch;
  }

  private synchronized void leave(Watch watch, CompletableFuture<Long> grown) {
    watch.waiting.remove(grown);
    watch.changed.release();
  }

  private synchronized void advance(Watch watch, long end) {
    if (end > watch.end) {
      watch.end = end;
      List.copyOf(watch.waiting.keySet()).forEach(grown -> grown.complete(end));
    }
  }

  private void poll(LogId log, Watch watch) {
    long suspendedEpoch = -1;
    try {
      for (OptionalLong end = awaited(log, watch); end.isPresent(); end = awaited(log, watch)) {
        Table table = log.current(topology);
        if (requireNonNull(table.serverless()).phase() != Serverless.Phase.SUSPENDED) {
          advance(watch, source.awaitEnd(table, end.getAsLong()));
        } else if (table.maxEpoch() != suspendedEpoch) {
          suspendedEpoch = table.maxEpoch();
          advance(watch, source.committedEnd(table));
        } else {
          watch.changed.acquire();
        }
      }
    } catch (WalException | InterruptedException | RuntimeException e) {
      fail(log, watch, e);
    }
  }

  /** Ends the watch if nobody waits. */
  private synchronized OptionalLong awaited(LogId log, Watch watch) {
    watch.changed.drainPermits();
    if (watch.waiting.isEmpty()) {
      watches.remove(log);
      return OptionalLong.empty();
    }
    return OptionalLong.of(watch.end);
  }

  private synchronized void fail(LogId log, Watch watch, Exception cause) {
    watches.remove(log);
    List.copyOf(watch.waiting.keySet()).forEach(grown -> grown.completeExceptionally(cause));
  }

  synchronized int waiting() {
    return watches.values().stream().mapToInt(watch -> watch.waiting.size()).sum();
  }
}
