package io.pika.tests.bench.run;

import java.util.List;
import java.util.Locale;

/** One or more times in milliseconds, in ascending order. */
public record Latencies(List<Double> millis) {
  public Latencies {
    millis = millis.stream().sorted().toList();
  }

  public double p50() {
    return Median.of(millis.stream().mapToDouble(each -> each));
  }

  /** By nearest rank, so it is the maximum of fewer than 100 times. */
  public double p99() {
    return millis.get(Math.ceilDiv(99 * millis.size(), 100) - 1);
  }

  /** Short times get decimals. */
  public static String format(double millis) {
    return millis < 10
        ? String.format(Locale.ROOT, "%.2f ms", millis)
        : String.format(Locale.ROOT, "%,.0f ms", millis);
  }

  @Override
  public String toString() {
    return "p50 " + format(p50()) + ", p99 " + format(p99()) + ", max " + format(millis.getLast()) + " (n = "
        + millis.size() + ")";
  }
}
