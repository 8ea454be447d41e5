package io.pika.tests.bench;

import io.pika.testkit.redis.CurrentServer;
import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Scenario;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.apps.TableKind;
import io.pika.tests.bench.server.Builds;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "apps", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Measure application workloads at default settings, beside Valkey 9.1 and Redis 8.8."}, footer = {"",
        "Examples:",
        "  ./pika bench apps --tables classic,replicated,serverless --scales 1,10",
        "  ./pika bench apps --workloads zset --scales 10 --baseline HEAD~1"})
final class AppsCommand extends RoundsCommand {
  @Option(names = "--workloads", paramLabel = "NAME", split = ",", defaultValue = "strings,small,fresh,login,leaderboard,bullmq,zset", description = "They share a table, in this order. Default: ${DEFAULT-VALUE}.") private List<Scenario> workloads = List
      .of();

  @Option(names = "--tables", paramLabel = "KIND", split = ",", defaultValue = "classic", description = "Any of classic, replicated, raft and serverless. Default: ${DEFAULT-VALUE}.") private List<TableKind> tables = List
      .of();

  @Option(names = "--scales", paramLabel = "FACTOR", split = ",", defaultValue = "1", description = "Multiplies the amount of data. Default: ${DEFAULT-VALUE}.") private List<Double> scales = List
      .of();

  @Option(names = "--peers", paramLabel = "SERVER", split = ",", defaultValue = "valkey,redis", description = "Default: ${DEFAULT-VALUE}.") private List<CurrentServer> peers = List
      .of();

  @Option(names = "--baseline", paramLabel = "BUILD", description = "Also measure this git revision or built checkout.") private String baseline = "";

  AppsCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check(scales.stream().allMatch(scale -> scale > 0 && scale <= 50),
        "--scales must be above 0 and at most 50");
    begin();
    for (TableKind kind : tables) {
      for (double scale : scales) {
        try (Workplace workplace = Workplace.in(surroundings.root())) {
          Rounds rounds = table(kind.name().toLowerCase(Locale.ROOT) + ", scale " + scale,
              start(kind, workplace));
          for (Scenario workload : workloads) {
            workload.run(rounds, scale, surroundings.root());
          }
          rounds.memory();
        }
      }
    }
    return 0;
  }

  private List<Side> start(TableKind kind, Workplace workplace) throws IOException, InterruptedException {
    Path root = surroundings.root();
    List<Side> sides = new ArrayList<>();
    for (CurrentServer peer : peers) {
      sides.add(kind.startPeer(peer, root, workplace));
    }
    if (!baseline.isEmpty()) {
      sides.add(kind.startPika("baseline", new Builds(root).obtain(baseline), workplace));
    }
    sides.addFirst(kind.startPika("pika", root, workplace));
    return sides;
  }
}
