package io.pika.node.compute.standby;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** How far a standby is behind. It uses only this node's clock, not the times in the records. Thread-safe. */
final class LagTracker {
  /** An idle WAL answers well within this. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(1);

  private final LongSupplier nanoTime;

  /** Everything that was committed before this time is applied. */
  private volatile long completeNanos;

  private long behindBytes;

  /** An end of the log that is not reached yet. It lets staleness stay bounded under a load that the standby never quite catches up with. */
  private long targetOffset;
  private long targetNanos;

  LagTracker(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.completeNanos = nanoTime.getAsLong();
    this.targetNanos = completeNanos;
  }

  /** @param askedNanos when the call that returned the end began */
  synchronized void update(long askedNanos, long end, long applied) {
    behindBytes = Math.max(0, end - applied);
    if (applied >= targetOffset) {
      completeNanos = behindBytes == 0 ? askedNanos : targetNanos;
      targetOffset = end;
      targetNanos = askedNanos;
    }
  }

  long stalenessNanos() {
    return nanoTime.getAsLong() - completeNanos;
  }

  synchronized Standby.Lag lag() {
    long nanos = stalenessNanos();
    return new Standby.Lag(behindBytes,
        behindBytes == 0 && nanos < MAX_SILENCE.toNanos() ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos));
  }
}
