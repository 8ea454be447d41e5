package io.pika.tests.bench;

import static io.pika.tests.bench.AimTable.format;
import static io.pika.tests.bench.AimTable.percentiles;

import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.run.Comparison;
import io.pika.tests.bench.run.RunPlan;
import io.pika.tests.bench.run.Workload;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.ProcessFigures;
import io.pika.tests.bench.server.Rival;
import io.pika.tests.bench.server.Target;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "serverless", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Measure the stack of ./pika up --serverless: idle cost, create, wake, failover and throughput.",
    "GET through the gateway is compared with a direct classic node, SET with redis-server and appendfsync always."}, footer = {
        "",
        "Examples:", "  ./pika bench serverless", "  ./pika bench serverless --parts wake --wakes 100",
        "  ./pika bench serverless --parts get,set --rounds 5 --duration 5"})
final class ServerlessCommand extends MeasuringCommand {
  private static final int CREATIONS = 5;
  private static final int FAILOVERS = 3;
  private static final int PIPELINE = 16;
  private static final int CONNECTIONS = 50;
  private static final int KEYS = 100_000;

  /** In the order in which they run. */
  enum Part {
    IDLE, CREATE, WAKE, FAILOVER, GET, SET
  }

  @Option(names = "--parts", paramLabel = "PART", split = ",", defaultValue = "idle,create,wake,failover,get,set", description = "What to measure. Default: ${DEFAULT-VALUE}.") private List<Part> parts = List
      .of();

  @Option(names = "--idle", paramLabel = "SECONDS", defaultValue = "10", description = "How long the idle stack is watched. Default: ${DEFAULT-VALUE}.") private int idleSeconds;

  @Option(names = "--wakes", paramLabel = "N", defaultValue = "10", description = "Wakes to time; p99 is shown from 100 on. Default: ${DEFAULT-VALUE}.") private int wakes;

  @Option(names = "--rounds", paramLabel = "N", defaultValue = "3", description = "Turns of each side in get and set. Default: ${DEFAULT-VALUE}.") private int rounds;

  @Option(names = "--duration", paramLabel = "SECONDS", defaultValue = "1", description = "Length of a turn. Default: ${DEFAULT-VALUE}.") private int seconds;

  @Option(names = "--warm-up", paramLabel = "SECONDS", defaultValue = "10", description = "Longest warm-up of each side. Default: ${DEFAULT-VALUE}.") private int warmUp;

  private final AimTable results;

  ServerlessCommand(Surroundings surroundings) {
    super(surroundings);
    results = new AimTable(surroundings.out());
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check(idleSeconds >= 1 && idleSeconds <= 3600, "--idle must be from 1 to 3600");
    check(wakes >= 1 && wakes <= 10_000, "--wakes must be from 1 to 10000");
    check(rounds >= 1 && rounds <= 1000, "--rounds must be from 1 to 1000");
    check(seconds >= 1 && seconds <= 3600, "--duration must be from 1 to 3600");
    check(warmUp >= 0 && warmUp <= 3600, "--warm-up must be from 0 to 3600");
    Machine.facts().forEach(fact -> surroundings.out().println("- " + fact));
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      surroundings.err().println("starting a serverless cluster");
      PikaServers pika = PikaServers.start(surroundings.root(), workplace, Map.of());
      pika.upServerless(workplace, Map.of());
      results.header();
      measure(pika, workplace);
    }
    return results.exitCode();
  }

  private void measure(PikaServers pika, Workplace workplace) throws IOException, InterruptedException {
    Activations activations = new Activations(pika, workplace.keep(pika.api()));
    activations.settle();
    if (parts.contains(Part.IDLE)) {
      idle(pika.gateway(""));
    }
    if (parts.contains(Part.CREATE)) {
      Activations.Creations times = activations.creations(CREATIONS);
      results.row("create a table", percentiles(times.create()), "1,000 ms");
      results.row("connect and AUTH, first for the table", percentiles(times.firstAuth()), "");
      results.row("connect and AUTH, later", percentiles(times.laterAuth()), "");
    }
    if (parts.contains(Part.WAKE)) {
      results.row("wake a 1 MB table, to the first reply", percentiles(activations.wakes(wakes)),
          "p50 50 ms, p99 100 ms");
    }
    if (parts.contains(Part.FAILOVER)) {
      results.row("compute failover", percentiles(activations.failovers(FAILOVERS)), "3,000 ms");
    }
    if (parts.contains(Part.GET) || parts.contains(Part.SET)) {
      Target gateway = activations.activeTable("load");
      if (parts.contains(Part.GET)) {
        compare(Workload.GET, gateway, pika.target("classic node", 1), "0.6 of a direct classic node");
      }
      if (parts.contains(Part.SET)) {
        compare(Workload.SET, gateway, Rival.ALWAYS.start(workplace, 0), "0.5 of " + Rival.ALWAYS.title());
      }
    }
  }

  private void idle(Target stack) throws InterruptedException {
    ProcessFigures before = stack.figures();
    Thread.sleep(Duration.ofSeconds(idleSeconds));
    ProcessFigures after = stack.figures();
    results.row("idle memory",
        format("%,d MB resident in %d processes", after.rssBytes() >> 20, stack.pids().size()),
        "2,048 MB");
    results.row("idle CPU",
        format("%.1f %% of a core", 100 * (after.cpuSeconds() - before.cpuSeconds()) / idleSeconds), "15 %");
  }

  private void compare(Workload workload, Target ours, Target theirs, String aim)
      throws IOException, InterruptedException {
    RunPlan plan = new RunPlan(List.of(workload), List.of(PIPELINE), List.of(RunPlan.USUAL_VALUE_BYTES),
        CONNECTIONS,
        KEYS, Distribution.UNIFORM, rounds, Duration.ofSeconds(seconds), warmUp, Rival.ALWAYS,
        RunPlan.Pacing.FULL);
    try (Comparison comparison = new Comparison(plan, ours, theirs)) {
      results.compare(comparison, "through the gateway, " + CONNECTIONS + " connections", aim);
    }
  }
}
