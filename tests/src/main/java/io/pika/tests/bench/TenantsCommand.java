package io.pika.tests.bench;

import static io.pika.tests.bench.AimTable.format;
import static io.pika.tests.bench.AimTable.percentiles;

import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.s3.MinioServer;
import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.run.AwakeTenants;
import io.pika.tests.bench.run.Comparison;
import io.pika.tests.bench.run.NoisyNeighbor;
import io.pika.tests.bench.run.RunPlan;
import io.pika.tests.bench.run.Tenants;
import io.pika.tests.bench.run.Workload;
import io.pika.tests.bench.server.Deployment;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.ProcessFigures;
import io.pika.tests.bench.server.Rival;
import io.pika.tests.bench.server.Target;
import io.pika.tests.bench.server.Workplace;
import io.pika.tests.bench.serverless.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "tenants", mixinStandardHelpOptions = true, sortOptions = false, description = "Measure isolation between tenants, their idle cost, and the cost of metering.", footer = {
    "", "Examples:", "  ./pika bench tenants", "  ./pika bench tenants --parts awake --on standalone",
    "  ./pika bench tenants --parts scale --tenants 10000"})
final class TenantsCommand extends MeasuringCommand {
  private static final int FEW_TENANTS = 100;
  private static final int IDLE_TENANTS = 1000;
  private static final int IDLE_ARRIVALS = 25;
  private static final Duration IDLE_AFTER = Duration.ofMinutes(5);
  private static final Duration IDLE_WINDOW = Duration.ofSeconds(30);

  /** In the order in which they run. */
  enum Part {
    AWAKE, IDLE, CONNECTIONS, NOISE, METERING, SCALE
  }

  @Option(names = "--parts", paramLabel = "PART", split = ",", defaultValue = "awake,idle,connections,noise,metering,scale", description = "What to measure. Default: ${DEFAULT-VALUE}.") private List<Part> parts = List
      .of();

  @Option(names = "--on", paramLabel = "KIND", defaultValue = "auto", description = "The tenants' compute class: auto, shared or dedicated. Or standalone, except for scale. Default: ${DEFAULT-VALUE}.") private Deployment deployment = Deployment.AUTO;

  @Option(names = "--awake", paramLabel = "N", defaultValue = "300", description = "Tenants that stay awake. Default: ${DEFAULT-VALUE}.") private int awakeCount;

  @Option(names = "--arrivals", paramLabel = "N", defaultValue = "5", description = "How many of them arrive each second. Default: ${DEFAULT-VALUE}.") private int arrivals;

  @Option(names = "--interval", paramLabel = "SECONDS", defaultValue = "2", description = "How often each sends a SET and a GET. Default: ${DEFAULT-VALUE}.") private int intervalSeconds;

  @Option(names = "--duration", paramLabel = "SECONDS", defaultValue = "120", description = "How long they go on after the last has arrived. Default: ${DEFAULT-VALUE}.") private int awakeSeconds;

  @Option(names = "--tenants", paramLabel = "N", defaultValue = "100000", description = "Unused tenants, on etcd and MinIO. Default: ${DEFAULT-VALUE}.") private int tenantCount;

  @Option(names = "--tables", paramLabel = "N", defaultValue = "1000", description = "How many of them get a suspended table. Default: ${DEFAULT-VALUE}.") private int tableCount;

  @Option(names = "--connections", paramLabel = "N", defaultValue = "8000", description = "Idle connections of one tenant, which may have 90 %% of maxclients. Default: ${DEFAULT-VALUE}.") private int connections;

  @Option(names = "--rounds", paramLabel = "N", defaultValue = "9", description = "Turns of each side, and wakes. Default: ${DEFAULT-VALUE}.") private int rounds;

  private final AimTable results;

  TenantsCommand(Surroundings surroundings) {
    super(surroundings);
    results = new AimTable(surroundings.out());
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check(tenantCount >= FEW_TENANTS && tenantCount <= 1_000_000, "--tenants must be from 100 to 1000000");
    checkRange("--awake", awakeCount, 1, 10_000);
    checkRange("--arrivals", arrivals, 1, 1000);
    checkRange("--interval", intervalSeconds, 1, 240);
    check(awakeSeconds >= intervalSeconds && awakeSeconds <= 3600,
        "--duration must be from --interval to 3600");
    check(!parts.contains(Part.SCALE) || deployment != Deployment.STANDALONE, "scale needs a cluster");
    check(tableCount >= 0, "--tables must not be negative");
    checkRange("--connections", connections, 1, 9_000);
    checkRange("--rounds", rounds, 1, 1000);
    check(
        !parts.contains(Part.SCALE)
            || (MinioServer.program().isPresent() && EtcdCluster.program().isPresent()),
        "scale needs etcd and minio; ./pika test installs them");
    printMachine();
    results.header();
    for (Part part : EnumSet.copyOf(parts)) {
      try (Workplace workplace = Workplace.in(surroundings.root())) {
        switch (part) {
          case AWAKE -> awake(workplace);
          case IDLE -> idle(workplace);
          case CONNECTIONS -> idleConnections(serverless(workplace));
          case NOISE -> noise(serverless(workplace));
          case METERING -> metering(workplace);
          case SCALE -> scale(workplace);
        }
      }
    }
    return results.exitCode();
  }

  private Tenants serverless(Workplace workplace) throws IOException, InterruptedException {
    PikaServers pika = PikaServers.prepare(surroundings.root(), workplace);
    pika.up(deployment, workplace, Map.of());
    return new Tenants(pika, workplace.keep(pika.api()));
  }

  /** Memory is the growth of all processes, including new ones and garbage. */
  private void awake(Workplace workplace) throws IOException, InterruptedException {
    PikaServers pika = PikaServers.prepare(surroundings.root(), workplace);
    pika.up(deployment, workplace, Map.of());
    AdminApi api = workplace.keep(pika.api());
    new Activations(pika, api).settle(Duration.ofMinutes(1));
    Target before = pika.gateway("");
    long residentBefore = before.figures().rssBytes();
    try (AwakeTenants tenants = new AwakeTenants(api, before.port(), Duration.ofSeconds(intervalSeconds))) {
      tenants.arrive(awakeCount, arrivals);
      tenants.takeLaterReplies();
      String cpu = cpuDuring(List.of(pika), Duration.ofSeconds(awakeSeconds)).getFirst();
      long resident = pika.gateway("").figures().rssBytes();
      tenants.stopSending();
      results.verdict(new Verdict(format("%,d tenants arrive at %d a second, errors", awakeCount, arrivals),
          tenants.errors().isEmpty() ? "none" : tenants.errors().toString(), "none",
          tenants.errors().isEmpty()));
      results.row("connect to the first reply", percentiles(tenants.firstReplies()), "p50 500 ms, p99 5 s");
      results.row("later SETs", percentiles(tenants.takeLaterReplies()), "");
      results.row("memory",
          format("%.2f MB each; %,d MB in all", (resident - residentBefore) / 1048576.0 / awakeCount,
              resident >> 20),
          "5 MB required, 1 MB");
      results.row(format("CPU, a SET and a GET each %d s", intervalSeconds), cpu, "");
    }
  }

  /** The three run side by side, which idle servers can. */
  private void idle(Workplace workplace) throws IOException, InterruptedException {
    Map<String, PikaServers> servers = new LinkedHashMap<>();
    for (Deployment kind : List.of(Deployment.AUTO, Deployment.STANDALONE)) {
      PikaServers pika = PikaServers.prepare(surroundings.root(), workplace);
      pika.up(kind, workplace, Map.of());
      servers.put(pika.isStandalone() ? "standalone" : "cluster", pika);
    }
    PikaServers crowded = PikaServers.prepare(surroundings.root(), workplace);
    crowded.up(Deployment.STANDALONE, workplace, Map.of());
    AdminApi api = workplace.keep(crowded.api());
    try (AwakeTenants tenants = new AwakeTenants(api, crowded.gateway("").port(),
        Duration.ofSeconds(intervalSeconds))) {
      tenants.arrive(IDLE_TENANTS, IDLE_ARRIVALS);
      tenants.stopSending();
      tenants.keepAwake(IDLE_TENANTS);
      Thread.sleep(IDLE_AFTER);
      int awake = api.get("/serverless").good().at("/tables/active").asInt();
      servers.put(format("standalone with %,d awake tenants", awake), crowded);
      List<String> cpu = cpuDuring(List.copyOf(servers.values()), IDLE_WINDOW);
      List<String> names = List.copyOf(servers.keySet());
      for (int i = 0; i < names.size(); i++) {
        results.row("CPU, idle " + names.get(i), cpu.get(i), List.of("10 %", "2 %", "4 %").get(i));
      }
    }
  }

  private static List<String> cpuDuring(List<PikaServers> servers, Duration window)
      throws IOException, InterruptedException {
    Map<Long, Double> before = new HashMap<>();
    for (PikaServers pika : servers) {
      before.putAll(cpuSeconds(pika));
    }
    Thread.sleep(window);
    List<String> used = new ArrayList<>();
    for (PikaServers pika : servers) {
      double seconds = cpuSeconds(pika).entrySet().stream()
          .mapToDouble(now -> now.getValue() - before.getOrDefault(now.getKey(), 0.0)).sum();
      used.add(format("%.1f %% of a core", 100 * seconds / window.toSeconds()));
    }
    return used;
  }

  private static Map<Long, Double> cpuSeconds(PikaServers pika) throws IOException {
    Map<Long, Double> seconds = new HashMap<>();
    for (long pid : pika.gateway("").pids()) {
      seconds.put(pid, ProcessFigures.of(List.of(pid)).cpuSeconds());
    }
    return seconds;
  }

  private void idleConnections(Tenants tenants) throws IOException, InterruptedException {
    tenants.create("idle", Map.of());
    tenants.settle();
    results.row(format("%,d idle connections", connections),
        format("%.1f KB resident each", tenants.bytesPerConnection("idle", connections) / 1024.0), "16 KB");
  }

  private void noise(Tenants tenants) throws IOException, InterruptedException {
    NoisyNeighbor neighbor = new NoisyNeighbor(tenants, rounds, Duration.ofSeconds(2));
    tenants.settle();
    latency("p99 beside a flood of 10 times the quota", neighbor.besideFlood());
    latency("p99 beside the worst commands", neighbor.besideWorstCommands());
  }

  private void latency(String title, NoisyNeighbor.Result result) {
    results.row(title,
        format("%.2f: %.1f ms against %.1f ms, %d errors", result.besideP99Ms() / result.aloneP99Ms(),
            result.besideP99Ms(), result.aloneP99Ms(), result.errors()),
        "2, no errors");
  }

  /** A classic node does the least other work per request, so it shows the largest share. */
  private void metering(Workplace workplace) throws IOException, InterruptedException {
    PikaServers metered = PikaServers.start(surroundings.root(), workplace, Map.of());
    PikaServers plain = PikaServers.start(surroundings.root(), workplace, Map.of("metering", "no"));
    workplace.keep(metered.api()).put("/tables/default/limits",
        Map.of("requestUnitsPerSecond", 1_000_000_000, "storedBytes", 1L << 40)).good();
    RunPlan plan = new RunPlan(List.of(Workload.GET, Workload.SET), List.of(16),
        List.of(RunPlan.USUAL_VALUE_BYTES), 50, 100_000, Distribution.UNIFORM, rounds, Duration.ofSeconds(1),
        10, Rival.ALWAYS, RunPlan.Pacing.FULL);
    try (Comparison comparison = new Comparison(plan, metered.target("metered", 1),
        plain.target("plain", 1))) {
      results.compare(comparison, "with metering and limits", "0.95 of without");
    }
  }

  private void scale(Workplace workplace) throws IOException, InterruptedException {
    Path etcdDirectory = workplace.directory("etcd");
    EtcdCluster etcd = workplace.keep(EtcdCluster.start(etcdDirectory, 1));
    MinioServer minio = workplace.keep(MinioServer.start(workplace.directory("minio")));
    PikaServers pika = PikaServers.prepare(surroundings.root(), workplace);
    // The metadata budget of the default heap ends at 60,000 tenants.
    Map<String, String> environment = new HashMap<>(minio.environment());
    environment.put("_JAVA_OPTIONS", "-Xmx640m");
    pika.up(deployment, workplace, environment, "--etcd", etcd.endpoints(), "--managers", "1",
        "--object-store", minio.createBucket("bench"), "--s3-endpoint", "http://127.0.0.1:" + minio.port());
    Tenants tenants = new Tenants(pika, workplace.keep(pika.api()));
    tenants.create("waking", Map.of());
    tenants.addUnused(0, FEW_TENANTS);
    results.row("wake among 100 tenants", percentiles(tenants.wakes("waking", rounds)), "");
    long started = System.nanoTime();
    tenants.addUnused(FEW_TENANTS, tenantCount);
    results.row(format("create %,d tenants", tenantCount),
        format("%,.0f s", (System.nanoTime() - started) / 1e9), "300 s");
    started = System.nanoTime();
    tenants.addTables(Math.min(tableCount, tenantCount));
    results.row(format("create %,d tables", Math.min(tableCount, tenantCount)),
        format("%,.0f s", (System.nanoTime() - started) / 1e9), "");
    results.row("S3 requests in 30 s", format("%,d", tenants.objectRequestsDuring(Duration.ofSeconds(30))),
        "0");
    results.row("manager, resident",
        format("%,d MB", ProcessFigures.of(List.of(pika.process("manager").pid())).rssBytes() >> 20),
        "1,024 MB");
    try (Stream<Path> files = Files.walk(etcdDirectory)) {
      results.row("etcd database", format("%,d MB", files.filter(file -> file.endsWith("snap/db"))
          .mapToLong(file -> file.toFile().length()).sum() >> 20), "500 MB");
    }
    results.row(format("wake among %,d tenants", tenantCount), percentiles(tenants.wakes("waking", rounds)),
        "as among 100");
  }
}
