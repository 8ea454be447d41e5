package io.pika.tests.bench;

import io.pika.tests.bench.beyond.BeyondRun;
import io.pika.tests.bench.beyond.Case;
import io.pika.tests.bench.beyond.Plan;
import io.pika.tests.bench.beyond.Setup;
import io.pika.tests.bench.beyond.Side;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "beyond", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Measure serverless tables that are larger than memory, beside a baseline build and Kvrocks.",
    "The load goes to an encrypted tenant that was suspended and woken. One server runs at a time.",
    "Needs free disk space of about ten times --megabytes."}, footer = {"", "Examples:",
        "  ./pika bench beyond",
        "  ./pika bench beyond --cases get,get-single,set,load-after-wake",
        "  ./pika bench beyond --sides pika --deployments standalone --cases get,set"})
final class BeyondCommand extends MeasuringCommand {
  @Option(names = "--sides", paramLabel = "SIDE", split = ",", defaultValue = "pika,baseline,kvrocks,kvrocks-sync", description = "The servers to measure. kvrocks-sync runs only the cases that change loaded data. Default: ${DEFAULT-VALUE}.") private List<Side> sides = List
      .of();

  @Option(names = "--baseline", paramLabel = "BUILD", defaultValue = "963ec43a", description = "A git revision or a built checkout. Default: ${DEFAULT-VALUE}.") private String baseline = "";

  @Option(names = "--deployments", paramLabel = "KIND", split = ",", defaultValue = "standalone,cluster", description = "A standalone server has a directory store, and a cluster MinIO. Kvrocks counts as standalone. Default: ${DEFAULT-VALUE}.") private List<Setup> setups = List
      .of();

  @Option(names = "--cases", paramLabel = "CASE", split = ",", description = "Of ${COMPLETION-CANDIDATES}. The last four have data sets of their own, and the others share one of 1 KB values. Default: all, but on a cluster not the last four.") private List<Case> cases = List
      .of();

  @Option(names = "--megabytes", paramLabel = "MB", defaultValue = "3072", description = "Size of the 1 KB values. Default: ${DEFAULT-VALUE}.") private int megabytes;

  @Option(names = "--cluster-megabytes", paramLabel = "MB", defaultValue = "1024", description = "Their size on a cluster. Default: ${DEFAULT-VALUE}.") private int clusterMegabytes;

  @Option(names = "--case-megabytes", paramLabel = "MB", defaultValue = "400", description = "Size of each other data set. Default: ${DEFAULT-VALUE}.") private int caseMegabytes;

  @Option(names = "--max-load-seconds", paramLabel = "SECONDS", defaultValue = "45", description = "When the load of such a data set is cut off. Default: ${DEFAULT-VALUE}.") private int maxLoadSeconds;

  @Option(names = "--load-seconds", paramLabel = "SECONDS", defaultValue = "20", description = "Length of load-after-wake. Default: ${DEFAULT-VALUE}.") private int loadSeconds;

  @Option(names = "--warm-up", paramLabel = "SECONDS", defaultValue = "5", description = "Unmeasured requests before each case, and three times as long after a wake. Default: ${DEFAULT-VALUE}.") private int warmUp;

  @Option(names = "--seconds", paramLabel = "SECONDS", defaultValue = "8", description = "Measured time of each case. Default: ${DEFAULT-VALUE}.") private int seconds;

  @Option(names = "--jvm-options", paramLabel = "OPTIONS", description = "For the JVMs of this build, such as a profiler's agent. The command line's JVM gets them too, and a cluster's compute nodes do not.") private String jvmOptions = "";

  BeyondCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    Plan plan = new Plan(Set.copyOf(sides), baseline, Set.copyOf(setups), Set.copyOf(cases),
        new Plan.Sizes(megabytes, clusterMegabytes, caseMegabytes),
        new Plan.Times(Duration.ofSeconds(warmUp), Duration.ofSeconds(seconds),
            Duration.ofSeconds(loadSeconds), Duration.ofSeconds(maxLoadSeconds)),
        jvmOptions);
    printMachine();
    BeyondRun run = new BeyondRun(surroundings.root(), plan, surroundings.out());
    boolean complete = run.run();
    AimTable verdicts = new AimTable(surroundings.out());
    verdicts.header();
    run.verdicts().forEach(verdicts::verdict);
    return complete ? 0 : 1;
  }

  /** The sizes keep the numbers of keys within eight digits. */
  private void checkOptions() {
    checkRange("--megabytes", megabytes, 1, 90_000);
    checkRange("--cluster-megabytes", clusterMegabytes, 1, 90_000);
    checkRange("--case-megabytes", caseMegabytes, 1, 10_000);
    checkRange("--max-load-seconds", maxLoadSeconds, 1, 3600);
    checkRange("--load-seconds", loadSeconds, 1, 3600);
    checkRange("--warm-up", warmUp, 0, 3600);
    checkRange("--seconds", seconds, 1, 3600);
  }
}
