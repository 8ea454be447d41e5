package io.pika.tests.bench;

import com.google.errorprone.annotations.FormatMethod;
import io.pika.tests.bench.run.Comparison;
import io.pika.tests.bench.run.Latencies;
import io.pika.tests.bench.run.Median;
import io.pika.tests.bench.serverless.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/** Prints results beside their aims as a Markdown table, each row as soon as it is known. */
public final class AimTable {
  private final PrintWriter out;
  private boolean incomplete;

  public AimTable(PrintWriter out) {
    this.out = out;
  }

  public void header() {
    out.printf("%n| measurement | result | aim |%n|---|---|---|%n");
  }

  void row(String measurement, String result, String aim) {
    out.printf("| %s | %s | %s |%n", measurement, result, aim);
  }

  public void verdict(Verdict verdict) {
    row(verdict.measurement(), verdict.result(), verdict.goal() + (verdict.met() ? ": met" : ": MISSED"));
  }

  void compare(Comparison comparison, String conditions, String aim)
      throws IOException, InterruptedException {
    comparison.run(result -> row(result.subject().title() + " " + conditions,
        format("%.2f (%.2f to %.2f): %,.0f/s against %,.0f/s", result.ratio(), result.lowestRatio(),
            result.highestRatio(), result.ours().perSecond(), result.theirs().perSecond()),
        aim), (subject, why) -> {
          incomplete = true;
          row(subject.title(), "failed: " + why, aim);
        });
  }

  /** 1 if a case could not be measured. A missed aim is no failure. */
  int exitCode() {
    return incomplete ? 1 : 0;
  }

  static double median(List<Double> values) {
    return Median.of(values.stream().mapToDouble(each -> each));
  }

  static String percentiles(List<Double> millis) {
    return new Latencies(millis).toString();
  }

  @FormatMethod
  public static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
