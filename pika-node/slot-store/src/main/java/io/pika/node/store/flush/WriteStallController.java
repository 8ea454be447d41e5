package io.pika.node.store.flush;

import io.pika.node.store.api.StoreOptions;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Room for effects in the write tier. Who would write and finds none waits, as long as RocksDB takes what there is; room comes back with
 * each batch that it has taken, not only when a round is over.
 *
 * <p>The last of it is a reserve, given out in steps with a pause after each: the flusher may wait for the disk for some tenths of a second,
 * and writers are to be slow meanwhile, not to stand still. Any thread.
 */
public final class WriteStallController {
  /** So the reserve lasts for two seconds. */
  static final int STEPS = 100;
  static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  /** Smaller ones would be less than a single batch takes. */
  private static final long LEAST_STEP_BYTES = 4 << 10;

  private final StoreOptions options;
  private final LongSupplier nanoTime;
  private final long stepBytes;
  /** With so much taken the reserve begins. */
  private final long reserveFrom;
  private final AtomicLong inStepBytes = new AtomicLong();
  private volatile long pausedUntil;
  private final AtomicLong bytes = new AtomicLong();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition change = lock.newCondition();
  /** Of the round that is under way: RocksDB has them, their layers are not yet gone. */
  private volatile long handedOnBytes;
  /** Batches that RocksDB has taken. */
  private volatile long handedOn;
  /** Somebody has waited in vain. */
  private volatile boolean stalled;
  private volatile boolean failing;
  private volatile boolean stopped;

  WriteStallController(StoreOptions options, LongSupplier nanoTime) {
    this.options = options;
    this.nanoTime = nanoTime;
    this.stepBytes = options.reserveBytes() / STEPS;
    this.reserveFrom = stepBytes < LEAST_STEP_BYTES
        ? Long.MAX_VALUE
        : options.writersBytes() - options.reserveBytes();
    this.pausedUntil = nanoTime.getAsLong();
  }

  /** Of effects that are not in RocksDB yet. */
  public long bytes() {
    return bytes.get();
  }

  public long capacityBytes() {
    return options.tierBytes();
  }

  void grew(long more) {
    boolean mayEndWaiting = more < 0 && isOut();
    bytes.addAndGet(more);
    if (mayEndWaiting) {
      tellWriters();
    }
    if (more > 0 && taken() >= reserveFrom && inStepBytes.addAndGet(more) >= stepBytes) {
      inStepBytes.set(0);
      pausedUntil = nanoTime.getAsLong() + PAUSE_NANOS;
    }
  }

  /** What is left of the pause after a step; not positive: there is none. */
  private long pauseNanos() {
    return taken() < reserveFrom ? 0 : pausedUntil - nanoTime.getAsLong();
  }

  /** Whether half of what writers had left when flushing began is taken: then there is no time to lose. */
  boolean isShort() {
    return taken() > (options.flushBytes() + options.writersBytes()) / 2;
  }

  /** RocksDB has taken so much of the round that is under way. */
  void handedOn(long taken) {
    handedOnBytes += taken;
    handedOn++;
    tellWriters();
  }

  /** A round that had so much is over, and its layers are gone. */
  void roundOver(long taken) {
    bytes.addAndGet(-taken);
    handedOnBytes = 0;
    tellWriters();
  }

  /** Whether RocksDB refuses what it is given. */
  void failing(boolean fails) {
    failing = fails;
    if (fails) {
      handedOnBytes = 0;
      tellWriters();
    }
  }

  void stop() {
    stopped = true;
    tellWriters();
  }

  private void tellWriters() {
    lock.lock();
    try {
      change.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private boolean isOut() { return taken() >= options.writersBytes(); }

  private long taken() {
    return bytes.get() - Math.min(handedOnBytes, options.roundBytes());
  }

  /** Whether there is none now, and {@link #await} would wait for some. */
  public boolean isWorthWaiting() {
    return (isOut() || pauseNanos() > 0) && !stalled;
  }

  /** Whether there is none, and none came to who waited: writes must be refused, see {@code Store.trouble}. */
  public boolean isRefused() {
    if (stalled && !isOut()) {
      stalled = false;
    }
    return stalled;
  }

  /**
   * Whether there is some. Waits for it, unless RocksDB fails or takes nothing for the deadline; after one who waited in vain nobody
   * waits. To be called before taking locks.
   */
  public boolean await() {
    if (isRefused()) {
      return false;
    }
    if (!isWorthWaiting()) {
      return !stalled;
    }
    boolean inVain = true;
    lock.lock();
    try {
      for (long pause = pauseNanos(); pause > 0;) {
        pause = Math.min(change.awaitNanos(pause), pauseNanos());
      }
      long left = options.stallDeadline().toNanos();
      while (isOut() && left > 0 && !failing && !stopped) {
        long before = handedOn;
        left = change.awaitNanos(left);
        left = handedOn == before ? left : options.stallDeadline().toNanos();
      }
      // Others may have taken the room again by now: that is not being behind.
      inVain = left <= 0 || failing || stopped;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
    stalled = inVain && isOut();
    return !stalled;
  }
}
