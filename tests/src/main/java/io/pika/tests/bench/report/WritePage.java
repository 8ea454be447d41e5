package io.pika.tests.bench.report;

import io.pika.tests.bench.load.Outcome.Second;
import io.pika.tests.bench.report.Svg.Series;
import io.pika.tests.bench.run.LongWrites.Findings;
import io.pika.tests.bench.run.LongWrites.Side;
import java.util.List;
import java.util.Locale;

/** Writes without an end, as Markdown and as a page with plots. */
public final class WritePage {
  private static final double MEGABYTE = 1 << 20;
  private static final String TITLE = "Writes without an end";

  private WritePage() {}

  public static String markdown(List<String> facts, Findings found) {
    StringBuilder page = new StringBuilder("# ").append(TITLE).append("\n\n");
    facts.forEach(fact -> page.append("- ").append(fact).append('\n'));
    page.append(
        "\n## What it takes\n\n| | writes/s | bytes to the disk for each byte | bytes of files for each key |\n|---|---|---|---|\n")
        .append(row("node", found.node())).append(row("RocksDB", found.beside()));
    List<Second> seconds = found.outcome().timeline();
    page.append(String.format(Locale.ROOT,
        "\n## The node\n\n| longest time without a reply, ms | slowest second, writes | most memory, MB |\n|---|---|---|\n"
            + "| %.0f | %,d | %.0f |\n",
        found.outcome().longestStallNs() / 1e6, seconds.stream().mapToLong(Second::replies).min().orElse(0),
        seconds.stream().mapToLong(Second::rssBytes).max().orElse(0) / MEGABYTE));
    return page.toString();
  }

  private static String row(String name, Side side) {
    return String.format(Locale.ROOT, "| %s | %,.0f | %.2f | %.0f |\n", name, side.perSecond(),
        side.writtenPerByte(), side.fileBytesPerKey());
  }

  /** @param budgetBytes the node's memory setting */
  public static String html(List<String> facts, Findings found, long budgetBytes) {
    List<Second> seconds = found.outcome().timeline();
    String plots = "<h2>Writes in each second</h2>\n"
        + Svg.lines(
            List.of(new Series("node", seconds.stream().map(each -> (double) each.replies()).toList())))
        + "<h2>Memory, MB</h2>\n"
        + Html.besideBudget(seconds, budgetBytes);
    return Html.page(TITLE, facts, plots, markdown(facts, found));
  }
}
