package io.pika.tests.neighbours;

import java.util.Arrays;
import java.util.Locale;

/** The latencies of the quiet tenant's commands in some period. Not thread-safe. */
final class Latencies {
  private long[] nanos = new long[1024];
  private int count;

  void add(long latencyNanos) {
    if (count == nanos.length) {
      nanos = Arrays.copyOf(nanos, 2 * count);
    }
    nanos[count++] = latencyNanos;
  }

  void addAll(Latencies other) {
    for (int i = 0; i < other.count; i++) {
      add(other.nanos[i]);
    }
  }

  double worstMs() {
    return quantileMs(1);
  }

  private double quantileMs(double quantile) {
    Arrays.sort(nanos, 0, count);
    return count == 0 ? 0 : nanos[(int) Math.ceil(quantile * count) - 1] / 1e6;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "worst %7.1f ms, p99 %7.1f ms", worstMs(), quantileMs(0.99));
  }
}
