package io.pika.tests.bench.report;

import io.pika.tests.bench.run.Moving.Findings;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/** What clients felt of a move, as Markdown. */
public final class MovePage {
  private MovePage() {}

  public static String of(List<String> facts, List<Findings> found) {
    StringBuilder page = new StringBuilder("# Everything moves to another server, under load\n\n");
    facts.forEach(fact -> page.append("- ").append(fact).append('\n'));
    page.append("\n| | took, s | MB/s | errors | p99 before, ms | p99 meanwhile, ms | longest before, ms "
        + "| longest meanwhile, ms | p99 after, ms | longest after, ms | p99 of both, ms | CPU, s | written, MB "
        + "| cores stolen |\n" + "|---".repeat(14) + "|\n");
    found.forEach(each -> page.append(row(each)).append('\n'));
    found.stream().filter(each -> each.errors() > 0)
        .forEach(each -> page.append("\nThe first error of ").append(each.name()).append(": ")
            .append(each.firstError()).append('\n'));
    return page.toString();
  }

  /** A line of the table. */
  public static String row(Findings found) {
    return String.format(Locale.ROOT,
        "| %s | %.1f | %.0f | %d | %.1f | %.1f | %.0f | %.0f | %.1f | %.0f | %.1f | %.0f | %d | %.2f |",
        found.name(),
        found.seconds(), found.megabytesPerSecond(), found.errors(), ms(found.before(), 99),
        ms(found.during(), 99), ms(found.before(), 100), ms(found.during(), 100), ms(found.after(), 99),
        ms(found.after(), 100), ms(found.duringAndAfter(), 99), found.cpuSeconds(),
        found.writtenBytes() >> 20, found.stolenCores());
  }

  private static double ms(Histogram nanos, double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }
}
