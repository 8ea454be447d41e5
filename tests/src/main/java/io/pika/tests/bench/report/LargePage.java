package io.pika.tests.bench.report;

import io.pika.tests.bench.run.LargeData.Findings;
import io.pika.tests.bench.run.LargeData.Round;
import io.pika.tests.bench.run.Median;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Data that is larger than memory, as Markdown. */
public final class LargePage {
  private static final double MEGABYTE = 1 << 20;

  private LargePage() {}

  public static String of(List<String> facts, List<Findings> findings) {
    StringBuilder page = new StringBuilder("# Data that is larger than memory\n\n");
    facts.forEach(fact -> page.append("- ").append(fact).append('\n'));
    page.append(
        """

            | page cache | keys are asked for | node, requests/s | of them from RocksDB | bare loop, reads/s | ratio | to the loop with uniform keys | RSS, MB |
            |---|---|---|---|---|---|---|---|
            """);
    for (Findings each : findings) {
      List<Round> rounds = each.rounds();
      page.append(String.format(Locale.ROOT, "| %s | %s | %,.0f | %.1f %% | %,.0f | %s | %s | %.0f |\n",
          each.pageCache().name().toLowerCase(Locale.ROOT),
          each.distribution().name().toLowerCase(Locale.ROOT), median(rounds, Round::node),
          100 * median(rounds, Round::missed), median(rounds, Round::bare),
          ratio(rounds, round -> round.node() / round.bare()),
          ratio(rounds, round -> round.node() / round.bareUniform()), each.rssBytes() / MEGABYTE));
    }
    return page.append("\nRatios are taken within each round: their median, and the lowest and highest.\n")
        .toString();
  }

  private static String ratio(List<Round> rounds, ToDoubleFunction<Round> ratio) {
    DoubleSummaryStatistics all = rounds.stream().mapToDouble(ratio).summaryStatistics();
    return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", median(rounds, ratio), all.getMin(),
        all.getMax());
  }

  private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
    return Median.of(rounds.stream().mapToDouble(figure));
  }
}
