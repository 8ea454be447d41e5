package io.pika.node.admission;

/**
 * The part of a core that background work may use, adapted to the scheduling delay of the event loops as in CockroachDB's elastic CPU
 * control. One late probe undoes about twenty timely ones, so it settles where 5 % of the probes miss the target. Not thread-safe.
 */
final class CpuShare {
  private static final double GROWTH = 1.005;
  private static final double DECAY = 0.91;
  /** An allowance that is not used says nothing about its effect, so the share stays within this multiple of the use. */
  private static final double HEADROOM = 2;
  private static final int DELAY_MEMORY = 8;

  private double cores;
  private long lateNanos;

  /** May be below the minimum before the first probe. */
  double cores() {
    return cores;
  }

  /** The moving average of the delays that missed the target. */
  long lateNanos() {
    return lateNanos;
  }

  void probed(long delayNanos, double usedCores, AdmissionPolicy policy) {
    boolean isLate = delayNanos > policy.targetDelay().toNanos();
    if (isLate) {
      lateNanos = lateNanos == 0 ? delayNanos : lateNanos + (delayNanos - lateNanos) / DELAY_MEMORY;
      cores *= DECAY;
    } else if (cores < HEADROOM * usedCores) {
      cores *= GROWTH;
    }
    cores = Math.max(Math.min(cores, policy.maxCores()), policy.minCores());
  }

  /** The next work starts at the minimum, because its code may be cold and the load may have changed. */
  void reset() {
    cores = 0;
    lateNanos = 0;
  }
}
