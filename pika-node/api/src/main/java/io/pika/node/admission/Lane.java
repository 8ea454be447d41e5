package io.pika.node.admission;

import io.pika.core.rate.TokenBucket;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The budgets and counters of one kind of work. Guarded by its {@link AdmissionController}. */
final class Lane {
  /** Work counts as running, and as held back, for this long after its last pause has ended. */
  private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(1);
  /** Bounds the pause after a step that could not be divided, such as loading classes. */
  private static final long MAX_CHARGE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  /** The other end of a copy gives up after a longer silence. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final TokenBucket cpu;
  /** Counts nanoseconds of transfer time, so that a reservation keeps its time when the limit changes. */
  private final TokenBucket transfer;
  private long bytesPerSecond;
  private long activeUntil;
  private long heldSince;
  private long heldUntil;
  private Hold.Reason reason = Hold.Reason.CLIENTS;
  private long cpuNanos;
  private long pausedNanos;

  Lane(long now) {
    cpu = new TokenBucket(1, 0, now);
    transfer = new TokenBucket(1, 0, now);
    activeUntil = now;
    heldUntil = now;
  }

  /** Returns the pause that pays for a slice. The share is infinite for work that does not yield. */
  long charge(long sliceNanos, long bytes, double cores, long now) {
    long forClients = 0;
    if (Double.isFinite(cores)) {
      cpu.resize(cores, Pacer.SLICE_NANOS);
      cpu.refill(now);
      cpu.take((double) Math.min(sliceNanos, MAX_CHARGE_NANOS));
      forClients = cpu.timeUntil(0);
    }
    long forLimit = 0;
    if (bytesPerSecond > 0) {
      transfer.refill(now);
      forLimit = transfer.timeUntil(0);
      transfer.take(1e9 * (double) bytes / (double) bytesPerSecond);
    }
    long pause = Math.min(Math.max(forClients, forLimit), MAX_PAUSE_NANOS);
    ran(sliceNanos, now + pause);
    if (pause > 0) {
      heldSince = now - heldUntil < 0 ? heldSince : now;
      heldUntil = activeUntil;
      reason = forLimit > forClients ? Hold.Reason.RATE_LIMIT : Hold.Reason.CLIENTS;
      pausedNanos += pause;
    }
    return pause;
  }

  void ran(long sliceNanos, long end) {
    cpuNanos += sliceNanos;
    activeUntil = end + MEMORY_NANOS;
  }

  boolean isActive(long now) {
    return now - activeUntil < 0;
  }

  @Nullable
  Hold hold(long now) {
    return now - heldUntil < 0 ? new Hold(reason, TimeUnit.NANOSECONDS.toMillis(now - heldSince)) : null;
  }

  void limit(long maxBytesPerSecond) {
    bytesPerSecond = maxBytesPerSecond;
  }

  long bytesPerSecond() {
    return bytesPerSecond;
  }

  long cpuNanos() {
    return cpuNanos;
  }

  long pausedNanos() {
    return pausedNanos;
  }
}
