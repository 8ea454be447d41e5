package io.pika.node.storage.server;

import io.pika.core.disk.FreeSpace;
import io.pika.core.rpc.TieringStatus;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the disk of a directory store each second, and has the tables polled whose history must give way, also suspended ones. */
final class StoreDiskMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreDiskMonitor.class);
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final RetentionRules rules;
  private final HistorySpace space;
  private final TieringReport tiering;
  private final TableScheduler tables;
  /** A stalled disk must not delay heartbeats or polls. */
  private final ScheduledExecutorService thread = Executors
      .newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("storage-disk").factory());
  private volatile long freeBytes = UNKNOWN;

  StoreDiskMonitor(StorageServer.Options options, HistorySpace space, TieringReport tiering,
      TableScheduler tables) {
    this.rules = new RetentionRules(options.topology(), options.historyLimit());
    this.space = space;
    this.tiering = tiering;
    this.tables = tables;
  }

  /** @param freeSpace as {@link FreeSpace#of} */
  void start(LongSupplier freeSpace) {
    var _ = thread.scheduleWithFixedDelay(() -> {
      try {
        check(freeSpace.getAsLong());
      } catch (RuntimeException e) {
        LOG.error("Cannot fit the history to the disk of the object store", e);
      }
    }, 0, 1, TimeUnit.SECONDS);
  }

  private void check(long measuredBytes) {
    freeBytes = measuredBytes;
    if (measuredBytes == UNKNOWN || !rules.limitsHistoryToDisk()) {
      return;
    }
    boolean wasShort = space.isShort();
    TieringStatus totals = tiering.totals(tables.polled());
    space.update(new HistorySpace.Sample(System.currentTimeMillis(), measuredBytes, totals.getStoredBytes(),
        totals.getHistoryBytes()), tiering::histories).forEach(tables::pollNow);
    if (space.isShort() && !wasShort) {
      LOG.warn("The disk of the object store has {} MB free, so history expires early", measuredBytes >> 20);
    }
  }

  void addTo(TieringStatus.Builder status) {
    long bytes = freeBytes;
    if (bytes != UNKNOWN) {
      status.setStoreFreeBytes(bytes).setShortOfSpace(rules.limitsHistoryToDisk() && space.isShort());
    }
  }

  @Override
  public void close() {
    Pools.stop(thread);
  }
}
