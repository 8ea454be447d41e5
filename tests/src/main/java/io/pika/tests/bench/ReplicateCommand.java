package io.pika.tests.bench;

import io.pika.testkit.process.AdminApi;
import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.report.ReplicatePage;
import io.pika.tests.bench.run.Case;
import io.pika.tests.bench.run.Comparison;
import io.pika.tests.bench.run.Lag;
import io.pika.tests.bench.run.Measurement;
import io.pika.tests.bench.run.RunPlan;
import io.pika.tests.bench.run.Workload;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.RedisReplicas;
import io.pika.tests.bench.server.Rival;
import io.pika.tests.bench.server.Target;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "replicate", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Measure writes to a leader with two followers, beside a redis-server with two replicas.",
    "Both get the same load in turn. Processor time is that of all three processes; lag is how much later a follower shows a"
        + " write than the leader has answered it."}, footer = {"", "Examples:", "  ./pika bench replicate",
            "  ./pika bench replicate --pipelines 16 --rounds 5 --duration 10",
            "  ./pika bench replicate --acks majority         writes are answered when a follower has them"})
final class ReplicateCommand extends MeasuringCommand {
  private static final int FOLLOWERS = 2;
  private static final int KEYS = 200_000;
  private static final int WARM_UP = 15;

  @Option(names = "--pipelines", paramLabel = "N", split = ",", defaultValue = "1,16", description = "Requests that a connection sends before it waits for replies. Default: ${DEFAULT-VALUE}.") private List<Integer> pipelines = List
      .of();

  @Option(names = "--connections", paramLabel = "N", defaultValue = "50", description = "Default: ${DEFAULT-VALUE}.") private int connections;

  @Option(names = "--value", paramLabel = "BYTES", defaultValue = "100", description = "Size of each value. Default: ${DEFAULT-VALUE}.") private int valueBytes;

  @Option(names = "--rounds", paramLabel = "N", defaultValue = "3", description = "Turns of each side. Default: ${DEFAULT-VALUE}.") private int rounds;

  @Option(names = "--duration", paramLabel = "SECONDS", defaultValue = "3", description = "Of a turn. Default: ${DEFAULT-VALUE}.") private int seconds;

  @Option(names = "--acks", paramLabel = "N", defaultValue = "0", description = "Followers that must have a write before it is answered by the node: 0, 1, 2 or majority. redis-server waits for none."
      + " Default: ${DEFAULT-VALUE}.") private String acks = "0";

  @Option(names = "--log", paramLabel = "KIND", defaultValue = "binlog", description = "With raft: compare a raft table with acks majority, and measure failover, idle tables and range splits. Default: ${DEFAULT-VALUE}.") private String log = "binlog";

  ReplicateCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkRange("--connections", connections, 1, 10_000);
    checkRange("--pipelines", pipelines, 1, 1000);
    checkRange("--value", valueBytes, 1, 1 << 20);
    checkRange("--rounds", rounds, 1, 1000);
    checkRange("--duration", seconds, 1, 3600);
    check(acks.matches("[0-2]|majority"), "--acks must be 0, 1, 2 or majority");
    check(log.matches("binlog|raft"), "--log must be binlog or raft");
    RunPlan plan = new RunPlan(List.of(Workload.SET), pipelines, List.of(valueBytes), connections, KEYS,
        Distribution.UNIFORM, rounds, Duration.ofSeconds(seconds), WARM_UP, Rival.NONE,
        RunPlan.Pacing.FULL);
    if (log.equals("raft")) {
      printMachine();
      AimTable results = new AimTable(surroundings.out());
      try (Workplace workplace = Workplace.in(surroundings.root())) {
        new RaftAndRanges(surroundings.root(), workplace, results).measure(plan);
      }
      return results.exitCode();
    }
    List<String> facts = new ArrayList<>(Machine.facts());
    facts.add(String.format(Locale.ROOT,
        "%d connections, %,d keys, values of %d bytes; %d rounds of %d s, in turn; acks %s, fsync everysec; redis-server without"
            + " persistence",
        connections, KEYS, valueBytes, rounds, seconds, acks));
    List<ReplicatePage.Line> lines = measure(plan);
    surroundings.out().print(ReplicatePage.of(facts, lines));
    surroundings.out().flush();
    return lines.size() == plan.cases().size() ? 0 : 1;
  }

  private List<ReplicatePage.Line> measure(RunPlan plan) throws IOException, InterruptedException {
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      surroundings.err().println("starting a manager, three nodes and three redis-servers");
      PikaServers pika = pika(workplace);
      RedisReplicas redis = RedisReplicas.start(workplace, FOLLOWERS);
      Target ours = pika.target("Pika", 1, 2, 3);
      Target theirs = redis.target();
      List<Measurement> measured = compare(plan, ours, theirs);
      List<ReplicatePage.Line> lines = new ArrayList<>();
      for (Measurement each : measured) {
        Case subject = each.subject();
        lines.add(new ReplicatePage.Line(each,
            Lag.measure(plan, subject, ours,
                new Lag.Follower(pika.port(2), true, () -> pika.readsPassedOn(2))),
            Lag.measure(plan, subject, theirs, new Lag.Follower(redis.replicaPort(), false, () -> 0))));
      }
      return lines;
    }
  }

  /** All slots are led by node 1, and followed by the other two. */
  private PikaServers pika(Workplace workplace) throws IOException, InterruptedException {
    PikaServers pika = PikaServers.start(surroundings.root(), workplace, Map.of());
    pika.up(1 + FOLLOWERS);
    try (AdminApi api = pika.api()) {
      pika.await(api,
          api.put("/tables/default/replication", Map.of("replicas", 1 + FOLLOWERS, "acks", acks)));
    }
    return pika;
  }

  private List<Measurement> compare(RunPlan plan, Target ours, Target theirs)
      throws IOException, InterruptedException {
    List<Measurement> measured = new ArrayList<>();
    try (Comparison comparison = new Comparison(plan, ours, theirs)) {
      comparison.run(measured::add,
          (subject, why) -> surroundings.err().println(subject.title() + ": " + why));
    }
    return measured;
  }
}
