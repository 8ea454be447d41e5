package io.pika.tests.bench;

import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.report.Report;
import io.pika.tests.bench.run.Measurement;
import io.pika.tests.bench.run.RunPlan;
import io.pika.tests.bench.run.Workload;
import io.pika.tests.bench.server.Builds;
import io.pika.tests.bench.server.Rival;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "guard", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Check whether a change made the node slower, by running it beside the previous build.",
    "The exit code is 1 if a case has lost more than 15%% and was slower in every round."}, footer = {"",
        "Examples:",
        "  ./pika bench guard", "  ./pika bench guard --baseline main --rounds 9"})
final class GuardCommand implements Callable<Integer> {
  private static final List<Workload> WATCHED = List.of(Workload.GET, Workload.SET, Workload.INCR,
      Workload.HSET,
      Workload.ZADD);
  private static final List<Integer> PIPELINES = List.of(1, 16);
  private static final int CONNECTIONS = 50;
  private static final int KEYS = 200_000;
  /** In MB: what a node has if nobody says more. */
  private static final int MEMORY = 1536;
  private static final int WARM_UP_TURNS = 20;

  private final Surroundings surroundings;

  @Option(names = "--rounds", paramLabel = "N", defaultValue = "5", description = "Turns of each server. Default: ${DEFAULT-VALUE}.") private int rounds;

  @Option(names = "--write", description = "Pin HEAD as this checkout's baseline, and measure nothing.") private boolean write;

  @Option(names = "--baseline", paramLabel = "BUILD", description = "A git revision or a built checkout. Default: the pinned commit; else HEAD if there are uncommitted changes; else its parent.") private String baseline = "";

  GuardCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Builds builds = new Builds(surroundings.root());
    Path pin = surroundings.root().resolve("target/bench-baseline");
    if (write) {
      Files.writeString(pin, builds.commit("HEAD"));
      surroundings.out().println("HEAD is the baseline until you delete " + pin);
      return 0;
    }
    if (baseline.isEmpty()) {
      baseline = Files.exists(pin) ? Files.readString(pin).strip() : builds.previousCommit();
    }
    surroundings.err().println("preparing the baseline " + baseline);
    RunPlan plan = new RunPlan(WATCHED, PIPELINES, List.of(RunPlan.USUAL_VALUE_BYTES), CONNECTIONS, KEYS,
        Distribution.UNIFORM, Math.max(1, rounds), Duration.ofSeconds(1), WARM_UP_TURNS, Rival.NONE,
        RunPlan.Pacing.FULL);
    Report found = new Duel(surroundings, plan, MEMORY).besideBuild(builds.obtain(baseline));
    if (!found.failures().isEmpty()) {
      throw new IOException("not everything could be measured: " + found.failures());
    }
    return report(found.measurements());
  }

  private int report(List<Measurement> measurements) {
    for (Measurement each : measurements) {
      surroundings.out().printf(Locale.ROOT, "%-12s %5.2f (%.2f to %.2f)  %s%n", each.subject().title(),
          each.ratio(),
          each.lowestRatio(), each.highestRatio(), each.isRegression() ? "SLOWER" : "good");
    }
    long slower = measurements.stream().filter(Measurement::isRegression).count();
    surroundings.out()
        .println(slower == 0 ? "nothing is slower than it was" : slower + " slower than the baseline");
    return slower == 0 ? 0 : 1;
  }
}
