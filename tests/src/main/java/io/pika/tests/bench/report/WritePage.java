package io.pika.tests.bench.report;

import io.pika.tests.bench.load.Outcome;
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
    int worst = secondOfLongestStall(found.outcome());
    page.append(String.format(Locale.ROOT,
        "\n## The node\n\n| longest time without a reply, ms | of it the load itself did not run | in second | slowest second, writes | most memory, MB "
            + "| pauses of the collector | over 10 ms | longest, ms |\n|---|---|---|---|---|---|---|---|\n| %.0f | %.0f | %d | %,d | %.0f | %d | %d | %.1f |\n",
        found.outcome().longestStallNs() / 1e6,
        worst > seconds.size() ? 0 : seconds.get(worst - 1).absentNs() / 1e6, worst,
        seconds.stream().mapToLong(Second::replies).min().orElse(0),
        seconds.stream().mapToLong(Second::rssBytes).max().orElse(0) / MEGABYTE, found.pausesMs().size(),
        found.pausesMs().stream().filter(ms -> ms > 10).count(),
        found.pausesMs().stream().reduce(0.0, Math::max)));
    return page.toString();
  }

  /** From 1. What is left behind the last whole second counts as one more. */
  private static int secondOfLongestStall(Outcome outcome) {
    return 1 + (int) outcome.timeline().stream()
        .takeWhile(each -> each.longestStallNs() < outcome.longestStallNs()).count();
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
        + "<h2>Longest time without a reply in each second, ms</h2>\n"
        + Svg.lines(
            List.of(new Series("node", seconds.stream().map(each -> each.longestStallNs() / 1e6).toList())))
        + "<h2>Memory, MB</h2>\n"
        + Html.besideBudget(seconds, budgetBytes);
    return Html.page(TITLE, facts, plots, markdown(facts, found));
  }
}
