package io.pika.tests.bench;

import static io.pika.tests.bench.AimTable.format;
import static io.pika.tests.bench.AimTable.median;
import static io.pika.tests.bench.AimTable.percentiles;

import io.pika.testkit.process.FaultProxy;
import io.pika.testkit.s3.MinioServer;
import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.run.Comparison;
import io.pika.tests.bench.run.RunPlan;
import io.pika.tests.bench.run.TieredTables;
import io.pika.tests.bench.run.Workload;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Rival;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "tiering", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Measure a serverless table on MinIO that is larger than its caches, beside one of 5 MB.",
    "Needs free disk space of about four times --size."}, footer = {"", "Examples:", "  ./pika bench tiering",
        "  ./pika bench tiering --size 500 --cache 100 --delays 20"})
final class TieringCommand extends MeasuringCommand {
  private static final int SMALL_MB = 5;
  private static final int COLD_READS = 200;
  private static final int HOT_KEYS = 10_000;
  private static final Duration WRITE_TIME = Duration.ofSeconds(3);

  @Option(names = "--size", paramLabel = "MB", defaultValue = "5120", description = "Of the large table. Default: ${DEFAULT-VALUE}.") private int megabytes;
  @Option(names = "--cache", paramLabel = "MB", defaultValue = "500", description = "Of each storage server. Default: ${DEFAULT-VALUE}.") private int cacheMegabytes;
  @Option(names = "--delays", paramLabel = "MS", split = ",", defaultValue = "0,20", description = "Added to each S3 call, in turn. Default: ${DEFAULT-VALUE}.") private List<Integer> delays = List
      .of();
  @Option(names = "--rounds", paramLabel = "N", defaultValue = "5", description = "Of each comparison. Default: ${DEFAULT-VALUE}.") private int rounds;
  @Option(names = "--wakes", paramLabel = "N", defaultValue = "10", description = "Of each table at each delay; below 100, p99 is the maximum. Default: ${DEFAULT-VALUE}.") private int wakes;
  @Option(names = "--warm-up", paramLabel = "SECONDS", defaultValue = "20", description = "Longest unmeasured load before hot reads and single writes. Default: ${DEFAULT-VALUE}.") private int warmUp;
  @Option(names = "--overwrite", paramLabel = "MB", defaultValue = "256", description = "Size of the table that is overwritten four times; 0 skips it. Default: ${DEFAULT-VALUE}.") private int overwriteMegabytes;

  private final AimTable results;

  private interface Timing {
    double millis(String table) throws IOException, InterruptedException;
  }

  TieringCommand(Surroundings surroundings) {
    super(surroundings);
    results = new AimTable(surroundings.out());
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkRange("--size", megabytes, 1, 1_000_000);
    checkRange("--overwrite", overwriteMegabytes, 0, 1_000_000);
    checkRange("--rounds", rounds, 1, 1000);
    checkRange("--cache", cacheMegabytes, 1, 1_000_000);
    checkRange("--wakes", wakes, 1, 10_000);
    checkRange("--warm-up", warmUp, 0, 3600);
    checkRange("--delays", delays, 0, 1000);
    check(MinioServer.program().isPresent(), "minio is not installed; ./pika test installs it");
    printMachine();
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      MinioServer minio = workplace.keep(MinioServer.start(workplace.directory("minio")));
      FaultProxy network = workplace.keep(FaultProxy.to(minio.port()));
      PikaServers pika = PikaServers.prepare(surroundings.root(), workplace);
      pika.upServerless(workplace, minio.environment(), "--object-store", minio.createBucket("bench"),
          "--s3-endpoint",
          "http://127.0.0.1:" + network.port(), "--storage-cache", cacheMegabytes + "mb");
      results.header();
      measure(pika, new TieredTables(pika, workplace.keep(pika.api())), network);
    }
    return results.exitCode();
  }

  private void measure(PikaServers pika, TieredTables tables, FaultProxy network)
      throws IOException, InterruptedException {
    tables.fill("small", SMALL_MB);
    writes(format("load %,d MB of all types", megabytes), tables.fill("large", megabytes), "");
    for (int delay : delays) {
      network.delay(Duration.ofMillis(delay).dividedBy(2));
      String suffix = ", +" + delay + " ms per S3 call";
      compareSizes("wake" + suffix, wakes, tables::wake);
      compareSizes("branch" + suffix, rounds, tables::branch);
      coldReads("cold GET" + suffix, tables.coldReads("large", megabytes, COLD_READS));
    }
    hotReads(pika, tables);
    tables.writes("large", Duration.ofSeconds(warmUp));
    results.row("SET of a hot key from one client, +" + delays.getLast() + " ms per S3 call",
        percentiles(tables.writes("large", WRITE_TIME)), "");
    network.delay(Duration.ZERO);
    if (overwriteMegabytes > 0) {
      writes(format("overwrite %,d MB of strings at random", overwriteMegabytes),
          tables.overwrite("overwritten", overwriteMegabytes, 4 * overwriteMegabytes), "under 4 times");
    }
  }

  private void writes(String title, TieredTables.Writes writes, String aim) {
    results.row(title, format("%.1f MB/s, %.2f times the bytes uploaded", writes.megabytesPerSecond(),
        writes.amplification()), aim);
  }

  private void compareSizes(String title, int count, Timing timing) throws IOException, InterruptedException {
    List<Double> large = new ArrayList<>();
    List<Double> small = new ArrayList<>();
    for (int round = 0; round < count; round++) {
      large.add(timing.millis("large"));
      small.add(timing.millis("small"));
    }
    results.row(title,
        format("%.2f: %s against %s", median(large) / median(small), percentiles(large), percentiles(small)),
        "at most 2 times the small table");
  }

  private void coldReads(String title, TieredTables.ColdReads reads) {
    LongSummaryStatistics requests = reads.requests().stream().mapToLong(each -> each).summaryStatistics();
    results.row(title, requests.getCount() == 0
        ? "every read was cached"
        : format("%.2f requests, at most %d; %s", requests.getAverage(), requests.getMax(),
            percentiles(reads.millis())),
        "2 requests");
    if (!reads.cachedMillis().isEmpty()) {
      results.row("the GETs among them that needed no S3 call", percentiles(reads.cachedMillis()), "");
    }
  }

  /** Both tables are woken after the keys are written. The small one is prewarmed whole, and the large one fetches each key. */
  private void hotReads(PikaServers pika, TieredTables tables) throws IOException, InterruptedException {
    RunPlan plan = new RunPlan(List.of(Workload.GET), List.of(16), List.of(RunPlan.USUAL_VALUE_BYTES), 50,
        HOT_KEYS,
        Distribution.UNIFORM, rounds, Duration.ofSeconds(1), warmUp, Rival.ALWAYS, RunPlan.Pacing.FULL);
    try (Comparison comparison = new Comparison(plan, pika.gatewayAlone("large"),
        pika.gatewayAlone("small"))) {
      comparison.fill();
      tables.wake("large");
      tables.wake("small");
      comparison.visitEveryKey();
      results.compare(comparison, "of hot keys, +" + delays.getLast() + " ms per S3 call",
          "0.9 of a resident table");
    }
  }
}
