package io.pika.tests.bench;

import static io.pika.tests.bench.AimTable.format;
import static io.pika.tests.bench.AimTable.percentiles;

import io.pika.testkit.redis.CurrentServer;
import io.pika.tests.bench.apps.BullMqJobs;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.apps.TableKind;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.run.Latencies;
import io.pika.tests.bench.server.Builds;
import io.pika.tests.bench.server.Deployment;
import io.pika.tests.bench.server.ProcessFigures;
import io.pika.tests.bench.server.Target;
import io.pika.tests.bench.server.Workplace;
import io.pika.tests.bench.serverless.DataPath;
import io.pika.tests.bench.serverless.Part;
import io.pika.tests.bench.serverless.TenantCluster;
import io.pika.tests.bench.serverless.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "serverless", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Measure the cluster of ./pika up --serverless: idle cost, create, wake, failover, reads and writes.",
    "The load goes to a tenant's encrypted database that was suspended and woken, beside a baseline build and Valkey 9.1 with appendfsync always.",
    "The parts set, get and hset use 50 clients with pipelines of 16, set-p1 and get-p1 no pipelining, and set-single and get-single one client."}, footer = {
        "", "Examples:", "  ./pika bench serverless",
        "  ./pika bench serverless --on shared --parts wake --wakes 100 --no-baseline",
        "  ./pika bench serverless --on standalone --parts idle,set,get --no-baseline",
        "  ./pika bench serverless --parts set-single,set --warm-up 40 --no-baseline --threads"})
final class ServerlessCommand extends MeasuringCommand {
  private static final int CREATIONS = 5;
  private static final int FAILOVERS = 3;
  /** Enough for a median. Each wake waits some seconds for a new pool process. */
  private static final int MAX_BASELINE_WAKES = 5;

  @Option(names = "--parts", paramLabel = "PART", split = ",", defaultValue = "idle,create,failover,wake,set-single,set-p1,set,get-single,get-p1,get,hset,bullmq,bulk,uncached,after-wake", description = "What to measure. Default: ${DEFAULT-VALUE}.") private List<Part> parts = List
      .of();

  @Option(names = "--on", paramLabel = "KIND", defaultValue = "dedicated", description = "dedicated, which is where auto runs a busy tenant; shared; or standalone. Default: ${DEFAULT-VALUE}.") private Deployment deployment = Deployment.DEDICATED;

  @Option(names = "--idle", paramLabel = "SECONDS", defaultValue = "10", description = "How long the idle stack is watched. Default: ${DEFAULT-VALUE}.") private int idleSeconds;

  @Option(names = "--wakes", paramLabel = "N", defaultValue = "10", description = "Wakes to time; below 100, p99 is the maximum. Default: ${DEFAULT-VALUE}.") private int wakes;

  @Option(names = "--rounds", paramLabel = "N", defaultValue = "7", description = "Turns of each side in each case; pipelined GETs take twice as many. Default: ${DEFAULT-VALUE}.") private int rounds;

  @Option(names = "--duration", paramLabel = "SECONDS", defaultValue = "1", description = "Length of a turn. Default: ${DEFAULT-VALUE}.") private int seconds;

  @Option(names = "--warm-up", paramLabel = "SECONDS", defaultValue = "120", description = "Unmeasured load on each Pika side: the fill, then the selected cases in turn. Default: ${DEFAULT-VALUE}.") private int warmUp;

  @Option(names = "--bulk", paramLabel = "MB", defaultValue = "500", description = "Size of the bulk load, which uncached then reads. A wake prewarms tables up to 64 MB. Default: ${DEFAULT-VALUE}.") private int bulkMegabytes;

  @Option(names = "--after-wake", paramLabel = "SECONDS", defaultValue = "30", description = "Length of the load in after-wake. Default: ${DEFAULT-VALUE}.") private int afterWakeSeconds;

  @Option(names = "--baseline", paramLabel = "BUILD", defaultValue = "be67144a", description = "A git revision or a built checkout. Default: ${DEFAULT-VALUE}.") private String baseline = "";

  @Option(names = "--baseline-on", paramLabel = "KIND", defaultValue = "dedicated", description = "Like --on, for a baseline from 963ec43a on. Default: ${DEFAULT-VALUE}.") private Deployment baselineDeployment = Deployment.DEDICATED;

  @Option(names = "--no-baseline", description = "Leave the baseline out.") private boolean withoutBaseline;

  @Option(names = "--raft", description = "Also measure a raft table, on a cluster of its own.") private boolean raft;

  @Option(names = "--threads", description = "List the busiest threads of each case.") private boolean threads;

  private final AimTable results;
  private final long startedNanos = System.nanoTime();

  ServerlessCommand(Surroundings surroundings) {
    super(surroundings);
    results = new AimTable(surroundings.out());
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    Optional<Path> baselineBuild = Optional.empty();
    if (!withoutBaseline && parts.stream().anyMatch(part -> part.isLoad() || part == Part.WAKE)) {
      progress("finding or building " + baseline);
      baselineBuild = Optional.of(new Builds(surroundings.root()).obtain(baseline));
    }
    printMachine();
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      progress("starting a serverless cluster");
      List<TenantCluster> clusters = new ArrayList<>();
      clusters.add(TenantCluster.start("pika", surroundings.root(), deployment, workplace));
      if (!parts.stream().allMatch(Part::isLoad)) {
        lifeCycle(clusters.getFirst());
      }
      if (baselineBuild.isPresent()) {
        TenantCluster old = TenantCluster.start(DataPath.BASELINE, baselineBuild.get(), baselineDeployment,
            workplace);
        clusters.add(old);
        if (parts.contains(Part.WAKE)) {
          int count = baselineDeployment == Deployment.DEDICATED
              ? Math.min(wakes, MAX_BASELINE_WAKES)
              : wakes;
          old.settle();
          results.row("the same wake on the baseline", percentiles(old.activations().wakes(count)), "");
        }
      }
      if (parts.stream().anyMatch(Part::isLoad)) {
        dataPath(clusters, workplace);
      }
      progress("stopping the servers");
    }
    return results.exitCode();
  }

  private void checkOptions() {
    check(deployment != Deployment.AUTO, "--on must be dedicated, shared or standalone");
    check(baselineDeployment != Deployment.AUTO, "--baseline-on must be dedicated, shared or standalone");
    checkRange("--idle", idleSeconds, 1, 3600);
    checkRange("--wakes", wakes, 1, 10_000);
    checkRange("--rounds", rounds, 1, 1000);
    checkRange("--duration", seconds, 1, 3600);
    checkRange("--warm-up", warmUp, 0, 3600);
    checkRange("--bulk", bulkMegabytes, 1, 10_000);
    checkRange("--after-wake", afterWakeSeconds, 1, 3600);
    check(
        parts.stream().noneMatch(Part::isLoad)
            || CurrentServer.VALKEY.program(surroundings.root()).isPresent(),
        "valkey is not in target/tools; ./pika test installs it");
    check(!parts.contains(Part.BULLMQ) || BullMqJobs.isInstalled(surroundings.root()),
        "BullMQ is not installed; run bash tests/apps/prepare.sh, or leave it out with --parts");
  }

  private void lifeCycle(TenantCluster cluster) throws IOException, InterruptedException {
    Activations activations = cluster.activations();
    cluster.settle();
    results.header();
    if (parts.contains(Part.IDLE)) {
      if (deployment == Deployment.STANDALONE) {
        results.row("./pika up, after ./pika down", format("%.1f s", cluster.restartSeconds()), "3 s");
        cluster.settle();
      }
      idle(cluster.processes());
    }
    if (parts.contains(Part.CREATE)) {
      Activations.Creations times = activations.creations(CREATIONS);
      results.row("create a table", percentiles(times.create()), "1,000 ms");
      results.row("connect and AUTH, first for the table", percentiles(times.firstAuth()), "");
      results.row("connect and AUTH, later", percentiles(times.laterAuth()), "");
    }
    if (parts.contains(Part.FAILOVER) && deployment != Deployment.STANDALONE) {
      results.row("compute failover", percentiles(activations.failovers(FAILOVERS)), "3,000 ms");
    }
    if (parts.contains(Part.WAKE)) {
      Latencies times = new Latencies(activations.wakes(wakes));
      int p50 = deployment == Deployment.DEDICATED ? 50 : 10;
      int p99 = deployment == Deployment.DEDICATED ? 100 : 50;
      results.verdict(new Verdict("wake a 1 MB table, to the first reply", times.toString(),
          format("p50 %d ms, p99 %d ms", p50, p99), times.p50() <= p50 && times.p99() <= p99));
    }
  }

  private void idle(Target stack) throws InterruptedException {
    ProcessFigures before = stack.figures();
    Thread.sleep(Duration.ofSeconds(idleSeconds));
    ProcessFigures after = stack.figures();
    results.row("idle memory",
        format("%,d MB resident in %d processes", after.rssBytes() >> 20, stack.pids().size()),
        deployment == Deployment.STANDALONE ? "300 MB" : "2,048 MB");
    results.row("idle CPU",
        format("%.1f %% of a core", 100 * (after.cpuSeconds() - before.cpuSeconds()) / idleSeconds),
        deployment == Deployment.STANDALONE ? "2 %" : "8 %");
  }

  private void dataPath(List<TenantCluster> clusters, Workplace workplace)
      throws IOException, InterruptedException {
    Path root = surroundings.root();
    List<Side> others = new ArrayList<>();
    others.add(TableKind.SERVERLESS.startPeer(CurrentServer.VALKEY, root, workplace));
    if (raft) {
      others.add(TableKind.RAFT.startPika(DataPath.RAFT, root, workplace));
    }
    List<Verdict> verdicts = new ArrayList<>();
    DataPath path = new DataPath(
        new DataPath.Plan(root, Set.copyOf(parts), rounds, Duration.ofSeconds(seconds),
            Duration.ofSeconds(warmUp), bulkMegabytes, Duration.ofSeconds(afterWakeSeconds), threads),
        clusters, others, surroundings.out(), verdicts::add);
    progress("filling, suspending and waking the databases");
    path.prepare();
    progress("warming up each Pika side for " + warmUp + " s");
    path.warmUp();
    progress("measuring; in parentheses, the rate of the first column relative to this one");
    try {
      path.measure();
    } finally {
      results.header();
      verdicts.forEach(results::verdict);
    }
  }

  private void progress(String step) {
    surroundings.err()
        .println(Duration.ofNanos(System.nanoTime() - startedNanos).toSeconds() + " s: " + step);
  }
}
