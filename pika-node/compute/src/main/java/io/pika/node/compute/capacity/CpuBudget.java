package io.pika.node.compute.capacity;

/** A token bucket of CPU time. Work is charged after it has run, so the balance can be negative. Not thread-safe. */
final class CpuBudget {
  /** Unused capacity is saved for this long. */
  private static final double BURST_NANOS = 0.5e9;
  /** Debt that would take longer to repay is forgiven. */
  private static final double MAX_DEBT_NANOS = 2e9;

  private double cores;
  private double balanceNanos;

  /** 0 removes the limit. A larger budget starts full, so that the old debt does not count as demand for a still larger one. */
  void resize(double newCores) {
    if (newCores > cores || newCores == 0) {
      balanceNanos = newCores * BURST_NANOS;
    }
    cores = newCores;
  }

  void charge(double cpuNanos, long elapsedNanos) {
    balanceNanos = Math.clamp(balanceNanos + cores * elapsedNanos - cpuNanos, -cores * MAX_DEBT_NANOS,
        cores * BURST_NANOS);
  }

  boolean isExhausted() { return balanceNanos < 0; }
}
