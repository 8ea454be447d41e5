package io.pika.node.compute.standby;

import io.pika.node.storage.StorageException;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Attaches slots without a fence, prewarms them and applies the committed WAL to them. It writes nothing and is unaware of writers, because
 * they all append to one log. Thread-safe.
 *
 * <p>Its thread is never interrupted: that would close the node log's file while it drops the table.
 */
public final class Standby {
  private static final Logger LOG = LoggerFactory.getLogger(Standby.class);

  /** Bounds the staleness of eventual reads. Longer than an election at the WAL. */
  static final Duration MAX_STALENESS = Duration.ofSeconds(5);

  /** After this it gives up: it may be the only node that is cut off, and its pin holds back garbage collection. */
  static final Duration MAX_OUTAGE = Duration.ofSeconds(30);

  private static final Duration MAX_CATCH_UP = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofMillis(100);
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofMillis(200);

  /** The time counts from when it last had every record that it knew of. It is 0 if it has them and the WAL answers */
  public record Lag(long bytes, long ms) {}

  private final Standbys.Parts parts;
  private final AttachedTable.Slots slots;
  private final CommittedLog log;
  private final StandbyMetrics metrics;

  /** Held while the table changes. Fair, so that a busy log cannot delay a promotion. */
  private final ReentrantLock lock = new ReentrantLock(true);
  private final Condition advanced = lock.newCondition();

  private volatile @Nullable AttachedTable attached;
  private @Nullable Thread prewarmer;
  private volatile boolean warm;
  private volatile boolean stopped;
  private volatile @Nullable String failure;
  private final LagTracker progress;

  private long maintainedNanos;

  Standby(Standbys.Parts parts, AttachedTable.Slots slots, CommittedLog log, StandbyMetrics metrics) {
    this.parts = parts;
    this.slots = slots;
    this.log = log;
    this.metrics = metrics;
    this.progress = new LagTracker(parts.nanoTime());
    this.maintainedNanos = now();
  }

  void start() {
    Thread.ofPlatform().daemon().name("standby-" + slots.table()).start(this::run);
  }

  AttachedTable.Slots slots() {
    return slots;
  }

  /** Whether the store has the slots, with all that was committed {@link #MAX_STALENESS} ago. A hot path. */
  public boolean isFresh() {
    return attached != null && !stopped && progress.stalenessNanos() < MAX_STALENESS.toNanos();
  }

  /** Whether it is fresh and prewarmed. */
  public boolean isReady() { return warm && isFresh(); }

  public Lag lag() {
    return progress.lag();
  }

  /** Why it has stopped following; null while it works. */
  public @Nullable String failure() {
    return failure;
  }

  private long now() {
    return parts.nanoTime().getAsLong();
  }

  private void run() {
    try {
      while (!stopped) {
        stepOrPause();
      }
    } catch (StorageException error) {
      LOG.warn("table {} is no longer followed here: {}", slots.table(), error.getMessage());
      fail(String.valueOf(error.getMessage()));
    } catch (InterruptedException | RuntimeException | OutOfMemoryError error) {
      fail("the compute node cannot apply the WAL");
      LOG.error("the WAL of table {} cannot be applied", slots.table(), error);
    }
  }

  private void fail(String why) {
    stopped = true;
    failure = why;
  }

  private void stepOrPause() throws StorageException, InterruptedException {
    try {
      AttachedTable table = attached;
      if (table == null) {
        attach();
      } else {
        follow(table);
      }
    } catch (StorageException error) {
      if (error.kind() == StorageException.Kind.BROKEN || progress.stalenessNanos() > MAX_OUTAGE.toNanos()) {
        throw error;
      }
      Thread.sleep(RETRY);
    }
  }

  private void attach() throws StorageException {
    long asked = now();
    long end = log.end();
    whileRunning(() -> {
      AttachedTable table = new AttachedTable(parts.store(), parts.storage(), slots, end);
      progress.update(asked, end, end);
      attached = table;
      prewarmer = Thread.ofPlatform().daemon().name("prewarm").start(() -> prewarm(table));
    });
  }

  private void prewarm(AttachedTable table) {
    try {
      table.prewarm();
    } catch (StoreException error) {
      LOG.info("prewarming stopped: {}", error.getMessage());
    } finally {
      warm = true;
    }
  }

  private void follow(AttachedTable table) throws StorageException {
    long asked = now();
    long from = table.offset();
    OptionalLong end = log.read(from, records -> whileRunning(() -> table.apply(records)));
    whileRunning(() -> {
      if (end.isEmpty()) {
        LOG.info("table {} is too far behind at WAL offset {}, and is attached again", slots.table(), from);
        metrics.reattaches.increment();
        detach();
        return;
      }
      metrics.appliedBytes.add(table.offset() - from);
      progress.update(asked, end.getAsLong(), table.offset());
      if (asked - maintainedNanos >= MAINTENANCE_INTERVAL.toNanos()) {
        maintainedNanos = asked;
        table.advancePin();
        table.trimCache();
      }
    });
  }

  private interface Change {
    void run() throws StorageException;
  }

  private void whileRunning(Change change) throws StorageException {
    lock.lock();
    try {
      if (!stopped) {
        change.run();
        advanced.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Applies the log up to the fence, stops, and hands over the table. Null if it cannot. Call {@link #close} in either case. */
  @Nullable
  AttachedTable promote(Wal.Writer writer, Wal.Fenced fenced) throws InterruptedException {
    lock.lock();
    try {
      long leftNanos = MAX_CATCH_UP.toNanos();
      while (leftNanos > 0 && !stopped && attached != null && attached.offset() < fenced.extent().end()) {
        leftNanos = advanced.awaitNanos(leftNanos);
      }
      AttachedTable table = attached;
      if (table == null || stopped || table.offset() < fenced.extent().end()) {
        return null;
      }
      stopped = true;
      stopPrewarming();
      table.promote(writer, fenced);
      attached = null;
      metrics.promotions.increment();
      return table;
    } catch (StorageException mismatch) {
      LOG.warn("the cache of table {} is discarded: {}", slots.table(), mismatch.getMessage());
      return null;
    } finally {
      lock.unlock();
    }
  }

  /** Stops, and removes the table from the store unless it was promoted. */
  void close() {
    lock.lock();
    try {
      stopped = true;
      detach();
    } finally {
      lock.unlock();
    }
  }

  private void detach() {
    AttachedTable table = attached;
    if (table != null) {
      attached = null;
      stopPrewarming();
      table.close();
      warm = false;
      // An interrupt means that the process is ending.
      if (!Thread.currentThread().isInterrupted()) {
        parts.store().dropTable(slots.table());
      }
    }
  }

  private void stopPrewarming() {
    if (prewarmer != null) {
      prewarmer.interrupt();
      try {
        prewarmer.join();
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
