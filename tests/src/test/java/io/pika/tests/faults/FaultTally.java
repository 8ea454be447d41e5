package io.pika.tests.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** What happened in a run of many faults, as Markdown: by kind, and what came of the data. */
public final class FaultTally<K extends Enum<K>> {
  private final Map<K, List<Double>> secondsByKind = new TreeMap<>();

  /** @param seconds from its beginning until the cluster was whole again */
  public void add(K kind, double seconds) {
    secondsByKind.computeIfAbsent(kind, none -> new ArrayList<>()).add(seconds);
  }

  /** What was checked at the end. */
  public record Found(long acknowledged, long reads, long lost, long stale, long others) {}

  String table(Found found) {
    StringBuilder table = new StringBuilder(
        "| fault | times | until all was whole again, s | longest |\n|---|---|---|---|\n");
    secondsByKind.forEach((kind,
        seconds) -> table.append(String.format(Locale.ROOT, "| %s | %d | %.1f | %.1f |\n",
            kind.name().toLowerCase(Locale.ROOT).replace('_', ' '), seconds.size(),
            seconds.stream().mapToDouble(each -> each).average().orElse(0),
            seconds.stream().mapToDouble(each -> each).max().orElse(0))));
    List<Double> all = secondsByKind.values().stream().flatMap(List::stream).toList();
    return table.append(String.format(Locale.ROOT,
        "| **all** | **%d** | %.1f | %.1f |\n\n%,d acknowledged writes and %,d reads checked: %d lost, %d stale reads, %d other"
            + " complaints. %.0f s.\n",
        all.size(), all.stream().mapToDouble(each -> each).average().orElse(0),
        all.stream().mapToDouble(each -> each).max().orElse(0), found.acknowledged, found.reads, found.lost,
        found.stale, found.others, all.stream().mapToDouble(each -> each).sum())).toString();
  }

  public void write(Path file, Found found) throws IOException {
    String table = table(found);
    System.out.println(table);
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.writeString(file, table);
  }
}
