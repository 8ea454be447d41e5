package io.pika.testkit.suites;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints Maven's arguments for {@code ./pika test --changed}, and explains the choice on the standard error. It runs from source. */
public final class SelectionMain {
  private SelectionMain() {}

  /** Takes the root, the seconds available, and this machine's time as a multiple of the table's. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path root = Path.of(arguments[0]);
    double slowness = Double.parseDouble(arguments[2]);
    List<Suite> table = Suite.readTable(root);
    RecentChanges changes = RecentChanges.of(root);
    Selection selection = Selection.of(table, changes.files(), changes.commitTime(),
        Integer.parseInt(arguments[1]) / slowness);
    List<String> unitTests = changes.files().stream()
        .filter(file -> file.matches(".*/src/test/java/.*Test\\.java") && Files.exists(root.resolve(file)))
        .map(file -> file.replaceAll(".*/|\\.java$", "")).distinct().toList();

    System.err.printf(Locale.ROOT,
        "%d changed files; shard %d of %d; %s s for suites, at %.2f times the table's durations%n",
        changes.files().size(), Selection.shard(changes.commitTime()) + 1, Selection.SHARDS, arguments[1],
        slowness);
    explain("Edited unit tests, at full scale", unitTests.stream());
    explain("Suites", withReasons(selection.chosen()));
    explain("Left out for lack of time", withReasons(selection.overCap()));
    explain("Left out as unaffected", table.stream().filter(suite -> suite.tier() == Suite.Tier.LONG
        && !selection.chosen().containsKey(suite) && !selection.overCap().containsKey(suite))
        .map(Suite::name));
    explain("Left to ./pika soak",
        table.stream().filter(suite -> suite.tier() == Suite.Tier.SOAK).map(Suite::name));
    System.out.println("-Dtest=" + filter(unitTests.stream()) + " -Dit.test="
        + filter(selection.chosen().keySet().stream().map(Suite::name)));
  }

  private static Stream<String> withReasons(Map<Suite, Selection.Reason> suites) {
    return suites.entrySet().stream()
        .map(entry -> entry.getKey().name() + " (" + entry.getValue().name().toLowerCase(Locale.ROOT) + ")");
  }

  private static void explain(String title, Stream<String> names) {
    System.err.println(title + ": " + filter(names).replace(",", ", "));
  }

  /** An empty filter would select every test. */
  private static String filter(Stream<String> names) {
    String joined = names.collect(Collectors.joining(","));
    return joined.isEmpty() ? "none" : joined;
  }
}
