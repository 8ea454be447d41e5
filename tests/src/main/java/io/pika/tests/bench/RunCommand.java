package io.pika.tests.bench;

import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.report.Html;
import io.pika.tests.bench.report.Markdown;
import io.pika.tests.bench.report.Report;
import io.pika.tests.bench.run.RunPlan;
import io.pika.tests.bench.run.Workload;
import io.pika.tests.bench.server.Rival;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "run", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Compare a node with a redis-server, command by command.",
    "Both get the same load in turn, A B A B. What counts is the ratio of each round, and the median of the ratios: it stays"
        + " when the machine is slower than another one."}, footer = {"", "Examples:",
            "  ./pika bench run --quick                            GET, SET, INCR, HSET, ZADD in some minutes",
            "  ./pika bench run                                    everything",
            "  ./pika bench run --commands set,get --pipelines 16 --value 100,4096",
            "  ./pika bench run --against always --commands set    every write on the disk before it is answered",
            "  ./pika bench run --quick --against kvrocks          beside another database on RocksDB",
            "  ./pika bench run --quick --rate half                latency when there is time to spare",
            "  ./pika bench run --quick --through other            what the way through another node costs",
            "  ./pika bench run --commands set --pipelines 16 --rounds 1 --duration 600s"})
final class RunCommand extends MeasuringCommand {
  private static final List<Workload> QUICK = List.of(Workload.GET, Workload.SET, Workload.INCR,
      Workload.HSET,
      Workload.ZADD);
  /** How requests reach the node that leads their keys. */
  enum Way {
    DIRECT, OTHER
  }

  private static final int QUICK_KEYS = 200_000;
  private static final int ALL_KEYS = 1_000_000;

  @Option(names = "--quick", description = "Less of everything: some commands, fewer keys, three rounds of a second. What other options say still"
      + " holds.") private boolean quick;

  @Option(names = "--commands", paramLabel = "NAME", split = ",", description = "Which ones, of ${COMPLETION-CANDIDATES}. Default: all.") private @Nullable List<Workload> commands;

  @Option(names = "--pipelines", paramLabel = "N", split = ",", defaultValue = "1,16,100", description = "Requests that a connection sends before it waits for replies. Default: ${DEFAULT-VALUE}.") private List<Integer> pipelines = List
      .of();

  @Option(names = "--connections", paramLabel = "N", defaultValue = "50", description = "Default: ${DEFAULT-VALUE}.") private int connections;

  @Option(names = "--value", paramLabel = "BYTES", split = ",", defaultValue = "100", description = "Sizes of values. Default: ${DEFAULT-VALUE}.") private List<Integer> valueSizes = List
      .of();

  @Option(names = "--keys", paramLabel = "N", description = "Strings, or elements of collections of a hundred each; fewer of big values. Default: a million, or 200,000 with --quick.") private @Nullable Integer keys;

  @Option(names = "--distribution", paramLabel = "NAME", defaultValue = "uniform", description = "How often each key is asked for: ${COMPLETION-CANDIDATES} (Zipf's with 0.99). Default: ${DEFAULT-VALUE}.") private Distribution distribution = Distribution.UNIFORM;

  @Option(names = "--rounds", paramLabel = "N", description = "Turns of each server. Default: 5, or 3 with --quick.") private @Nullable Integer rounds;

  @Option(names = "--duration", paramLabel = "TIME", description = "Of a turn, such as 2s. Default: 2s, or 1s with --quick.") private @Nullable String duration;

  @Option(names = "--warm-up", paramLabel = "N", description = "Seconds of load with each command and pipeline before it is measured, at most: it ends when the server gets no faster. Default: 30, or 15"
      + " with --quick.") private @Nullable Integer warmUp;

  @Option(names = "--against", paramLabel = "MODE", defaultValue = "none", description = "none, everysec or always: what redis-server keeps on disk. kvrocks: the Kvrocks on the PATH in its place."
      + " The node's fsync is always against always, else everysec."
      + " Default: ${DEFAULT-VALUE}.") private Rival against = Rival.NONE;

  @Option(names = "--memory", paramLabel = "MB", defaultValue = "4096", description = "What the node is given. With the default all data of this benchmark fits into it, as redis-server has it in memory."
      + " Default: ${DEFAULT-VALUE}.") private int memory;

  @Option(names = "--rate", paramLabel = "RATE", defaultValue = "full", description = "full: as fast as the server answers; half: at half of what the slower one can do, evenly, for latency. Default:"
      + " ${DEFAULT-VALUE}.") private RunPlan.Pacing rate = RunPlan.Pacing.FULL;

  @Option(names = "--through", paramLabel = "NODE", defaultValue = "direct", description = "other: all load goes through a second node that leads no key, and is compared with the same load without it; there is no"
      + " redis-server. Default: ${DEFAULT-VALUE}.") private Way through = Way.DIRECT;

  @Option(names = "--report", paramLabel = "DIR", description = "Where the report goes. Default: target/bench/ and the time.") private @Nullable Path report;

  RunCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Duel duel = new Duel(surroundings, plan(), memory);
    Path directory = report == null ? surroundings.reportDirectory() : Files.createDirectories(report);
    Report found = through == Way.DIRECT ? duel.beside() : duel.throughOther();
    tell(found, directory);
    surroundings.err().println("the report is in " + directory);
    return found.failures().isEmpty() ? 0 : 1;
  }

  private void tell(Report found, Path directory) throws IOException {
    String page = Markdown.of(found);
    Files.writeString(directory.resolve("report.md"), page);
    Files.writeString(directory.resolve("report.html"), Html.of(found));
    surroundings.out().print(page);
    surroundings.out().flush();
  }

  private RunPlan plan() {
    checkRange("--connections", connections, 1, 10_000);
    int allKeys = keys != null ? keys : quick ? QUICK_KEYS : ALL_KEYS;
    checkRange("--keys", allKeys, 100, 99_999_999);
    checkRange("--pipelines", pipelines, 1, 1000);
    checkRange("--value", valueSizes, 1, 1 << 20);
    checkRange("--memory", memory, 288, 1 << 20);
    int turns = rounds != null ? rounds : quick ? 3 : 5;
    checkRange("--rounds", turns, 1, 1000);
    List<Workload> chosen = commands != null ? commands : quick ? QUICK : List.of(Workload.values());
    return new RunPlan(chosen, pipelines, valueSizes, connections, allKeys, distribution, turns,
        time(duration != null ? duration : quick ? "1s" : "2s"),
        warmUp != null ? Math.max(0, warmUp) : quick ? 15 : 30, against, rate);
  }

  private Duration time(String text) {
    String digits = text.endsWith("s") ? text.substring(0, text.length() - 1) : text;
    check(digits.matches("[0-9]{1,5}(\\.[0-9]{1,3})?") && Double.parseDouble(digits) > 0,
        "--duration is " + text + "; it must be like 10s");
    return Duration.ofMillis(Math.round(Double.parseDouble(digits) * 1000));
  }
}
