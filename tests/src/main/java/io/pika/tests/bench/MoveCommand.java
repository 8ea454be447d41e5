package io.pika.tests.bench;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.redis.RedisServer;
import io.pika.tests.bench.report.MovePage;
import io.pika.tests.bench.run.MovePlan;
import io.pika.tests.bench.run.Moving;
import io.pika.tests.bench.server.Builds;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.RedisPair;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "move", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Measure what clients feel while a table moves from one node to another.",
    "Beside it, with the same data and the same clients: redis-cli --cluster reshard from one redis-server to another."}, footer = {
        "", "Examples:",
        "  ./pika bench move                              1 GB in values of 1 KB",
        "  ./pika bench move --megabytes 5120             5 GB; takes a while, and as much memory for redis-server",
        "  ./pika bench move --megabytes 300 --skip-redis --set background-latency=0ms"})
final class MoveCommand extends MeasuringCommand {
  private static final Duration BEFORE = Duration.ofSeconds(5);

  @Option(names = "--megabytes", paramLabel = "N", defaultValue = "1024", description = "How much there is to move. Default: ${DEFAULT-VALUE}.") private int megabytes;

  @Option(names = "--value", paramLabel = "BYTES", defaultValue = "1024", description = "Size of each value. Default: ${DEFAULT-VALUE}.") private int valueBytes;

  @Option(names = "--clients", paramLabel = "N", defaultValue = "8", description = "Default: ${DEFAULT-VALUE}.") private int clients;

  @Option(names = "--rate", paramLabel = "N", defaultValue = "2000", description = "Requests a second of all clients together, half of them writes. Default: ${DEFAULT-VALUE}.") private int rate;

  @Option(names = "--set", paramLabel = "NAME=VALUE", description = "A setting of both nodes.") private Map<String, String> settings = Map
      .of();

  @Option(names = "--skip-redis", description = "Only the nodes.") private boolean skipRedis;

  @Option(names = "--build", paramLabel = "BUILD", description = "Measure this git revision or built checkout instead of the current code.") private String build = "";

  @Option(names = "--baseline", paramLabel = "BUILD", description = "Also measure this git revision or built checkout.") private String baseline = "";

  @Option(names = "--after", paramLabel = "SECONDS", defaultValue = "60", description = "How long to measure after the move. Default: ${DEFAULT-VALUE}.") private int after;

  @Option(names = "--flood", paramLabel = "N", defaultValue = "0", description = "Saturate the machine with this many additional, pipelined connections. Needs --skip-redis.") private int flood;

  @Option(names = "--timeline", description = "Print the latency of every second.") private boolean timeline;

  MoveCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkRange("--megabytes", megabytes, 1, 1 << 20);
    checkRange("--value", valueBytes, 16, 1 << 20);
    check((long) megabytes * (1 << 20) / valueBytes < 100_000_000,
        "that are more than 99999999 keys: choose larger values");
    checkRange("--clients", clients, 1, 1000);
    checkRange("--rate", rate, 1, 1_000_000);
    checkRange("--after", after, 1, 3600);
    checkRange("--flood", flood, 0, 1000);
    check(flood == 0 || skipRedis, "--flood needs --skip-redis, because its connections follow no redirects");
    MovePlan plan = new MovePlan(megabytes, valueBytes, clients, rate, BEFORE, Duration.ofSeconds(after),
        flood);
    List<String> facts = new ArrayList<>(Machine.facts());
    facts.add(
        String.format(Locale.ROOT, "%,d keys with values of %,d bytes; %d clients, %,d requests a second%s",
            plan.keys(), valueBytes, clients, rate, settings.isEmpty() ? "" : "; " + settings));
    List<Moving.Findings> found = new ArrayList<>();
    found.add(ours("Pika", build, plan));
    surroundings.err().println(MovePage.row(found.getFirst()));
    if (!baseline.isEmpty()) {
      found.add(ours(baseline, baseline, plan));
    }
    if (!skipRedis) {
      found.add(theirs(plan));
    }
    surroundings.out().print(MovePage.of(facts, found));
    surroundings.out().flush();
    return found.getFirst().errors() == 0 ? 0 : 1;
  }

  private Moving moving(MovePlan plan) {
    return new Moving(plan, line -> {
      if (timeline) {
        surroundings.err().printf(Locale.ROOT, "%tT %s%n", System.currentTimeMillis(), line);
      }
    });
  }

  private Moving.Findings ours(String name, String revision, MovePlan plan)
      throws IOException, InterruptedException {
    surroundings.err().println("starting a manager and two nodes, filling one");
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      Path checkout = revision.isEmpty()
          ? surroundings.root()
          : new Builds(surroundings.root()).obtain(revision);
      PikaServers pika = PikaServers.start(checkout, workplace, settings);
      pika.setNode(2, settings);
      pika.up(2);
      try (AdminApi api = pika.api()) {
        Moving.Findings found = moving(plan).measure(pika.target(name, 1, 2),
            () -> pika.await(api, api.post("/moves", Map.of("table", "default", "from", 1, "to", 2))));
        surroundings.err().printf(Locale.ROOT,
            "requests for a slot were held while it was handed over: half of the slots up to %.0f ms, all up to %.0f ms%n",
            pika.heldMs(1, 0.5), pika.heldMs(1, 1));
        return found;
      }
    }
  }

  private Moving.Findings theirs(MovePlan plan) throws IOException, InterruptedException {
    if (RedisServer.program().isEmpty()) {
      throw new IOException("redis-server is not installed: apt-get install redis-server, or --skip-redis");
    }
    surroundings.err().println("starting a Redis Cluster of two, filling one");
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      RedisPair redis = RedisPair.start(workplace);
      return moving(plan).measure(redis.first(), redis::moveAll);
    }
  }
}
