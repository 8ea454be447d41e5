package io.pika.node.store.flush;

import io.pika.core.rate.WorkKind;
import io.pika.node.admission.AdmissionController;
import java.time.Duration;

/**
 * Spaces out flushes that are due only to the age of their data. All slots often reach that age together, and flushing the whole write buffer
 * at once takes a core from clients for about a second. These flushes get the same CPU share as compactions. Used by the flusher's thread.
 */
final class FlushPause {
  /** The whole buffer takes about eight flushes, so their pauses add up to less than one flush interval. */
  private static final int PAUSES_PER_INTERVAL = 10;

  private final AdmissionController admission;
  private final long maxNanos;
  private long startedAt;
  private long pauseNanos;

  FlushPause(AdmissionController admission, Duration flushInterval) {
    this.admission = admission;
    this.maxNanos = flushInterval.toNanos() / PAUSES_PER_INTERVAL;
  }

  /** Starts the pause after a flush. There is none while compactions do not yield. */
  void flushed(long fromNanos, long toNanos) {
    double pausePerWork = 1 / admission.cores(WorkKind.COMPACTION) - 1;
    pauseNanos = Math.clamp((long) ((double) (toNanos - fromNanos) * pausePerWork), 0, maxNanos);
    startedAt = toNanos;
  }

  long nanosLeft(long now) {
    return pauseNanos == 0 ? 0 : Math.max(0, pauseNanos - (now - startedAt));
  }
}
