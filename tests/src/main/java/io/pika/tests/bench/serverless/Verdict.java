package io.pika.tests.bench.serverless;

import java.util.Locale;

/** A result beside its goal. */
public record Verdict(String measurement, String result, String goal, boolean met) {
  /** A ratio that a release must reach. */
  public static Verdict required(String measurement, double value, double min) {
    return atLeast(measurement, value, "required", min);
  }

  public static Verdict aim(String measurement, double value, double min) {
    return atLeast(measurement, value, "aim", min);
  }

  private static Verdict atLeast(String measurement, double value, String kind, double min) {
    return new Verdict(measurement, String.format(Locale.ROOT, "%.2f", value), kind + ", at least " + min,
        value >= min);
  }
}
