package io.pika.tests.bench;

import static io.pika.tests.bench.AimTable.format;
import static io.pika.tests.bench.AimTable.percentiles;

import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.run.Comparison;
import io.pika.tests.bench.run.NoisyNeighbor;
import io.pika.tests.bench.run.RunPlan;
import io.pika.tests.bench.run.Tenants;
import io.pika.tests.bench.run.Workload;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.ProcessFigures;
import io.pika.tests.bench.server.Rival;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "tenants", mixinStandardHelpOptions = true, sortOptions = false, description = "Measure isolation between tenants, their idle cost, and the cost of metering.", footer = {
    "", "Examples:", "  ./pika bench tenants", "  ./pika bench tenants --parts scale --tenants 10000"})
final class TenantsCommand extends MeasuringCommand {
  private static final int FEW_TENANTS = 100;

  /** In the order in which they run. */
  enum Part {
    CONNECTIONS, NOISE, METERING, SCALE
  }

  @Option(names = "--parts", paramLabel = "PART", split = ",", defaultValue = "connections,noise,metering,scale", description = "What to measure. Default: ${DEFAULT-VALUE}.") private List<Part> parts = List
      .of();

  @Option(names = "--tenants", paramLabel = "N", defaultValue = "100000", description = "Suspended tenants, on etcd and MinIO. Default: ${DEFAULT-VALUE}.") private int tenantCount;

  @Option(names = "--connections", paramLabel = "N", defaultValue = "10000", description = "Idle connections. Default: ${DEFAULT-VALUE}.") private int connections;

  @Option(names = "--rounds", paramLabel = "N", defaultValue = "9", description = "Turns of each side, and wakes. Default: ${DEFAULT-VALUE}.") private int rounds;

  private final AimTable results;

  TenantsCommand(Surroundings surroundings) {
    super(surroundings);
    results = new AimTable(surroundings.out());
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check(tenantCount >= FEW_TENANTS && tenantCount <= 1_000_000, "--tenants must be from 100 to 1000000");
    check(connections >= 1 && connections <= 10_000, "--connections must be from 1 to 10000");
    check(rounds >= 1 && rounds <= 1000, "--rounds must be from 1 to 1000");
    check(
        !parts.contains(Part.SCALE)
            || (MinioServer.program().isPresent() && EtcdCluster.program().isPresent()),
        "scale needs etcd and minio; ./pika test installs them");
    Machine.facts().forEach(fact -> surroundings.out().println("- " + fact));
    results.header();
    for (Part part : EnumSet.copyOf(parts)) {
      try (Workplace workplace = Workplace.in(surroundings.root())) {
        switch (part) {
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
    pika.upServerless(workplace, Map.of());
    return new Tenants(pika, workplace.keep(pika.api()));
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
    pika.upServerless(workplace, minio.environment(), "--etcd", etcd.endpoints(), "--managers", "1",
        "--object-store", minio.createBucket("bench"), "--s3-endpoint", "http://127.0.0.1:" + minio.port());
    Tenants tenants = new Tenants(pika, workplace.keep(pika.api()));
    tenants.create("waking", Map.of());
    tenants.addSuspended(0, FEW_TENANTS);
    results.row("wake among 100 tenants", percentiles(tenants.wakes("waking", rounds)), "");
    long started = System.nanoTime();
    tenants.addSuspended(FEW_TENANTS, tenantCount);
    results.row(format("create %,d tenants and tables", tenantCount),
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
