package io.pika.tests.launcher;

import static io.pika.testkit.process.ServerlessCluster.await;
import static io.pika.tests.bench.AimTable.format;
import static io.pika.tests.launcher.KillingLoader.NO_KILL;
import static io.pika.tests.launcher.LargeDatabase.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Member;
import io.pika.cli.local.Ports;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.settings.NodeMemory;
import io.pika.node.storage.image.Images;
import io.pika.testkit.process.Pause;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.bench.AimTable;
import io.pika.tests.bench.beyond.KeyOrder;
import io.pika.tests.bench.load.Load;
import io.pika.tests.bench.load.Outcome;
import io.pika.tests.bench.run.Latencies;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.serverless.Verdict;
import io.pika.tests.launcher.KillingLoader.Timing;
import io.pika.tests.launcher.KillingLoader.Writes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * {@code ./pika soak large}: one encrypted database of a standalone server grows through kills, is overwritten and deleted in part, and
 * comes to rest. A run is long, so it collects its failures and fails at the end. Times are only reported.
 */
@Soak
@EnabledOnOs(OS.LINUX) // reads /proc
class LargeDatabaseIT {
  private static final int MEGABYTES = Integer.getInteger("pika.megabytes", Sizes.of(200, 30 << 10));
  /** A trial has a short retention and short measurements, and suspends the database instead of waiting for it to rest. */
  private static final boolean TRIAL = MEGABYTES < 1024;
  private static final Duration RETENTION = Duration.ofSeconds(TRIAL ? 2 : 60);
  private static final Duration MEASUREMENT = Duration.ofSeconds(TRIAL ? 1 : 10);
  /** For this long, the size of a database at rest has not fallen. */
  private static final Duration STEADY = Duration.ofSeconds(TRIAL ? 3 : 15);
  /** Objects that stay above the aim are given up after this long without a change. */
  private static final Duration MAX_STEADY = Duration.ofSeconds(TRIAL ? 15 : 180);
  private static final Duration MAX_WAIT_FOR_REST = Duration.ofMinutes(30);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final int STEPS = 10;
  private static final Set<Integer> STEPS_WITH_KILL = Set.of(3, 6, 9);
  private static final int STEPS_PER_THIRD = 5;
  private static final int KEYS = keysOf(MEGABYTES);
  private static final int SMALL_MEGABYTES = 30;
  private static final int SMALL_KEYS = keysOf(SMALL_MEGABYTES);
  private static final long LIVE_BYTES = KEYS / 3 * 2L * DATA.bytesPerKey();
  private static final int LOADED = 1;
  private static final int OVERWRITTEN = 2;
  /** By a key's number modulo 3. */
  private static final List<Integer> FINAL_VERSIONS = List.of(LOADED, OVERWRITTEN, VersionedKeys.DELETED);
  private static final int SAMPLE_KEYS = 100_000;
  private static final int WAKES = TRIAL ? 5 : 21;
  private static final int BRANCHES = TRIAL ? 1 : 5;
  /** A suspended table leaves a tail of fewer keys unfolded. */
  private static final int MAX_TAIL_KEYS = 4096;
  private static final double MAX_BYTES_PER_LIVE_BYTE = 2;
  private static final double AIMED_BYTES_PER_LIVE_BYTE = 1.3;
  /** Without clients that write, only a merge uploads more than this in a second. */
  private static final long MAX_IDLE_UPLOAD_BYTES = 1 << 20;
  private static final Path REPORT = Path.of("target/large-database.txt");

  private final long startedNanos = System.nanoTime();
  private final SplittableRandom random = new SplittableRandom(Sizes.seed("LargeDatabaseIT"));
  /** How often each one occurred. */
  private final Map<String, Integer> failures = new LinkedHashMap<>();
  private final List<Verdict> verdicts = new ArrayList<>();
  private final Histogram getsDuringMerges = new Histogram(3);
  private PrintWriter report;
  private StandaloneServer server;
  private KillingLoader loader;
  private LargeDatabase large;

  /** The system's temporary directory may be in memory. */
  static final class InTarget implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
        throws IOException {
      return Files.createTempDirectory(Path.of("target").toAbsolutePath(), "large-database-");
    }
  }

  /** Every step has whole batches. */
  private static int keysOf(int megabytes) {
    long unit = 3L * STEPS * VersionedKeys.BATCH;
    return Math.toIntExact(Math.ceilDiv((long) megabytes << 20, unit * DATA.bytesPerKey()) * unit);
  }

  @BeforeEach
  void start(@TempDir(factory = InTarget.class, cleanup = CleanupMode.ON_SUCCESS) Path temporary)
      throws Exception {
    report = new PrintWriter(Files.newBufferedWriter(REPORT), true);
    print(format("%,d MB in %,d keys; a failure keeps %s", MEGABYTES, KEYS, temporary));
    server = StandaloneServer.start(temporary, 17_320);
    loader = new KillingLoader(server, this::fail);
    large = LargeDatabase.create(server, "large", RETENTION);
  }

  @AfterEach
  void saveLogAndStop() throws Exception {
    report.close();
    System.out.print(Files.readString(REPORT));
    server.api().close();
    server.pika().run("down", "--kill");
    Path saved = Files.createDirectories(Path.of("target/serverless-logs/LargeDatabaseIT"));
    Files.copy(new ClusterDir(server.pika().dir()).log(new Member.Standalone()),
        saved.resolve("standalone.log"), StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void growsThroughKillsAndShrinksWithinItsMemoryAndDisk() throws Exception {
    long memoryBytes = NodeMemory.SETTING.defaultValue();
    attempt("the writes", () -> {
      grow();
      attempt("GETs at full size", this::measureGets);
      attempt("wakes and branches", this::compareWithSmallDatabase);
      changeThird("overwrite", 1);
      changeThird("delete", 2);
      attempt("the wait for rest", this::awaitRest);
      attempt("the sample", this::checkSample);
      attempt("GETs at rest", this::measureGetsAtRest);
    });
    long peak = loader.peakRssBytes();
    require(new Verdict("peak RSS", format("%,d MB", peak >> 20),
        format("required, at most %,d MB", memoryBytes >> 20), peak <= memoryBytes));

    AimTable table = new AimTable(report);
    table.header();
    verdicts.forEach(table::verdict);
    failures.forEach((failure, times) -> print("FAILED " + times + " times: " + failure));
    assertThat(failures).isEmpty();
  }

  private void grow() throws Exception {
    KeyOrder order = new KeyOrder(KEYS);
    int keys = KEYS / STEPS;
    List<Double> rates = new ArrayList<>();
    for (int step = 1; step <= STEPS; step++) {
      int from = (step - 1) * keys;
      int killAt = STEPS_WITH_KILL.contains(step) ? from + random.nextInt(keys / 4, keys * 3 / 4) : NO_KILL;
      Timing timing = loader.write(large, new Writes(order::number, LOADED, from, from + keys, killAt));
      rates.add(megabytes(keys) / timing.writeSeconds());
      printState(format("load %d/%d: %.1f MB/s%s", step, STEPS, rates.getLast(),
          killAt == NO_KILL ? "" : format(", killed and back in %.1f s", timing.restartSeconds())));
    }
    double slowest = Collections.min(rates);
    conclude(Verdict.required("slowest step (" + (rates.indexOf(slowest) + 1) + "), relative to the second",
        slowest / rates.get(1), 0.5));
    requireKeys("after the load", KEYS);
  }

  /** Gives the keys with this remainder their final version. */
  private void changeThird(String name, int remainder) throws Exception {
    KeyOrder order = new KeyOrder(KEYS / 3);
    int keys = order.size() / STEPS_PER_THIRD;
    for (int step = 1; step <= STEPS_PER_THIRD; step++) {
      Timing timing = loader.write(large, new Writes(position -> 3 * order.number(position) + remainder,
          FINAL_VERSIONS.get(remainder), (step - 1) * keys, step * keys, NO_KILL));
      printState(format("%s %d/%d: %,.0f keys/s", name, step, STEPS_PER_THIRD, keys / timing.writeSeconds()));
    }
  }

  private void measureGets() throws IOException {
    try (Load clients = large.openClients()) {
      LargeDatabase.read(clients, () -> random.nextInt(KEYS), MEASUREMENT);
      long uploaded = uploadedBytes();
      Outcome gets = LargeDatabase.read(clients, () -> random.nextInt(KEYS), MEASUREMENT);
      print(format("uniform GETs at %,d MB: %s, while merges wrote %,d MB", MEGABYTES, describe(gets),
          (uploadedBytes() - uploaded) >> 20));
    }
  }

  /** The two databases take turns, so that both meet the same background work. */
  private void compareWithSmallDatabase() throws Exception {
    LargeDatabase small = LargeDatabase.create(server, "small", RETENTION);
    loader.write(small, new Writes(new KeyOrder(SMALL_KEYS)::number, LOADED, 0, SMALL_KEYS, NO_KILL));
    suspendAndAwaitFold(small, SMALL_KEYS);
    suspendAndAwaitFold(large, KEYS);
    attempt("wakes", () -> compare("wake", WAKES, small,
        (database, _) -> database.wakeMillis(random.nextInt(Math.min(KEYS, SMALL_KEYS)), LOADED)));
    compare("branch", BRANCHES, small, (database, round) -> database.branchMillis("branch-" + round));
  }

  /** Otherwise a wake's time would depend on the tail that the load has happened to leave, and not on the size. */
  private void suspendAndAwaitFold(LargeDatabase database, int keys) {
    database.suspend();
    attempt("the fold of " + database.tenant(), () -> await("the tail is folded",
        () -> keys - Images.keys(database.objects().head().getImage().getSlotsList()) < MAX_TAIL_KEYS));
  }

  private interface Timed {
    double millis(LargeDatabase database, int round) throws IOException;
  }

  private void compare(String name, int rounds, LargeDatabase small, Timed operation) throws IOException {
    List<Double> ofSmall = new ArrayList<>();
    List<Double> ofLarge = new ArrayList<>();
    for (int round = 0; round <= rounds; round++) {
      ofSmall.add(operation.millis(small, round));
      ofLarge.add(operation.millis(large, round));
    }
    // The first round loads classes.
    Latencies smallTimes = new Latencies(ofSmall.subList(1, ofSmall.size()));
    Latencies largeTimes = new Latencies(ofLarge.subList(1, ofLarge.size()));
    print(format("%s at %,d MB: %s; at %d MB: %s", name, MEGABYTES, largeTimes, SMALL_MEGABYTES, smallTimes));
    conclude(atMost(format("%s, relative to %d MB", name, SMALL_MEGABYTES),
        largeTimes.p50() / smallTimes.p50(), "required", 2));
  }

  /**
   * A table counts as resting a minute after its last write, and what a merge replaces stays for the retention, which is as long. So the
   * size is final only when nothing was uploaded for that time. GETs are measured during the first seconds of merging.
   */
  private void awaitRest() throws IOException {
    if (TRIAL) {
      large.suspend();
    }
    long started = System.nanoTime();
    long lastMerge = started;
    long lastFall = started;
    long lastPrint = started;
    long bytes = large.objects().bytes();
    long measuredSeconds = 0;
    boolean merging = false;
    while (!isOver(lastMerge, lastFall, bytes) && !hasPassed(MAX_WAIT_FOR_REST, started)) {
      // The first uploads are the last writes and their fold.
      if (merging && hasPassed(STEADY, started) && measuredSeconds < MEASUREMENT.toSeconds()) {
        merging = isMergingDuring(this::measureGetsDuringMerge);
        measuredSeconds += merging ? 1 : 0;
      } else {
        merging = isMergingDuring(() -> Pause.millis(SECOND.toMillis()));
      }
      long before = bytes;
      bytes = large.objects().bytes();
      lastMerge = merging ? System.nanoTime() : lastMerge;
      lastFall = bytes < before - MAX_IDLE_UPLOAD_BYTES ? System.nanoTime() : lastFall;
      if (hasPassed(STEADY, lastPrint)) {
        printState(merging ? "merging" : "waiting");
        lastPrint = System.nanoTime();
      }
    }
    double ratio = (double) bytes / LIVE_BYTES;
    printState(
        format("%s with %,d MB of live data", isOver(lastMerge, lastFall, bytes) ? "at rest" : "STILL BUSY",
            LIVE_BYTES >> 20));
    require(atMost("objects at rest, relative to the live data", ratio, "required", MAX_BYTES_PER_LIVE_BYTE));
    conclude(atMost("objects at rest, relative to the live data", ratio, "aim", AIMED_BYTES_PER_LIVE_BYTE));
  }

  private static boolean isOver(long lastMergeNanos, long lastFallNanos, long bytes) {
    Duration steady = bytes <= AIMED_BYTES_PER_LIVE_BYTE * LIVE_BYTES ? STEADY : MAX_STEADY;
    return hasPassed(RETENTION.plus(steady), lastMergeNanos) && hasPassed(steady, lastFallNanos);
  }

  private boolean isMergingDuring(Runnable work) {
    long before = uploadedBytes();
    work.run();
    return uploadedBytes() - before > MAX_IDLE_UPLOAD_BYTES;
  }

  private void measureGetsDuringMerge() {
    attempt("GETs during a merge", () -> {
      try (Load clients = large.openClients()) {
        long before = uploadedBytes();
        Outcome gets = LargeDatabase.read(clients, this::remainingKey, SECOND);
        if (uploadedBytes() - before > MAX_IDLE_UPLOAD_BYTES) {
          getsDuringMerges.add(gets.latency());
        }
      }
      if (TRIAL) {
        large.suspend();
      }
    });
  }

  private void checkSample() throws IOException {
    requireKeys("at the end", KEYS / 3 * 2L);
    int[] numbers = random.ints(0, KEYS).distinct().limit(Math.min(SAMPLE_KEYS, KEYS / 10)).toArray();
    try (RespConnection client = server.connect(large.tenant())) {
      List<String> wrong = DATA.wrongReplies(client, numbers, number -> FINAL_VERSIONS.get(number % 3));
      wrong.stream().limit(10).forEach(this::print);
      require(new Verdict(format("wrong keys in a sample of %,d", numbers.length),
          Integer.toString(wrong.size()), "required, none", wrong.isEmpty()));
    }
  }

  private void measureGetsAtRest() throws IOException {
    try (Load clients = large.openClients()) {
      Outcome gets = LargeDatabase.read(clients, this::remainingKey, MEASUREMENT);
      print("uniform GETs at rest: " + describe(gets));
      if (getsDuringMerges.getTotalCount() == 0) {
        print("no merge lasted long enough to measure GETs during it");
        return;
      }
      print(format("uniform GETs during merges: p99 %s (n = %,d)",
          Latencies.format(p99Millis(getsDuringMerges)),
          getsDuringMerges.getTotalCount()));
      conclude(atMost("GET p99 during merges, relative to at rest",
          p99Millis(getsDuringMerges) / p99Millis(gets.latency()), "aim", 3));
    }
  }

  private int remainingKey() {
    return 3 * random.nextInt(KEYS / 3) + random.nextInt(2);
  }

  private long uploadedBytes() {
    return PikaServers.metricAt(new Ports(server.port()).admin(0),
        "pika_object_store_bytes_total{operation=\"put\"}");
  }

  private void requireKeys(String when, long expected) throws IOException {
    long keys = large.countKeys();
    require(new Verdict("DBSIZE " + when, format("%,d", keys), format("required, %,d", expected),
        keys == expected));
  }

  private void attempt(String part, Executable work) {
    try {
      work.execute();
    } catch (Throwable failure) {
      fail(part + ": " + failure);
      failure.printStackTrace(report);
    }
  }

  private void require(Verdict verdict) {
    conclude(verdict);
    if (!verdict.met()) {
      fail(verdict.measurement() + " is " + verdict.result());
    }
  }

  private void conclude(Verdict verdict) {
    verdicts.add(verdict);
    print(verdict.measurement() + ": " + verdict.result() + " (" + verdict.goal() + ")");
  }

  private void fail(String failure) {
    if (failures.merge(failure, 1, Integer::sum) == 1) {
      print("FAILED " + failure);
    }
  }

  private void printState(String event) {
    attempt("the state after " + event, () -> {
      // A table has no manifest with data before its first upload.
      long bytes = large.objects().bytes();
      Image image = bytes < MAX_IDLE_UPLOAD_BYTES
          ? Image.getDefaultInstance()
          : large.objects().head().getImage();
      print(format(
          "%s | objects %,d MB, image %,d MB in %d layers, about %,d MB live | RSS %,d MB, peak %,d | disk %,d MB free",
          event, bytes >> 20, Images.storedBytes(image) >> 20, Images.layers(image).size(),
          Images.liveBytes(image) >> 20,
          loader.rssBytes() >> 20, loader.peakRssBytes() >> 20,
          server.pika().dir().toFile().getUsableSpace() >> 20));
    });
  }

  private void print(String line) {
    Duration time = Duration.ofNanos(System.nanoTime() - startedNanos);
    report.println(format("%3d:%02d %s", time.toMinutes(), time.toSecondsPart(), line));
  }

  private static Verdict atMost(String measurement, double value, String kind, double max) {
    return new Verdict(measurement, format("%.2f", value), kind + ", at most " + max, value <= max);
  }

  private static String describe(Outcome gets) {
    return format("%,.0f/s from %d clients, p99 %s", gets.perSecond(), LargeDatabase.CLIENTS,
        Latencies.format(p99Millis(gets.latency())));
  }

  private static double p99Millis(Histogram nanos) {
    return nanos.getValueAtPercentile(99) / 1e6;
  }

  private static double megabytes(int keys) {
    return (double) (keys * DATA.bytesPerKey()) / (1 << 20);
  }

  private static boolean hasPassed(Duration time, long sinceNanos) {
    return System.nanoTime() - sinceNanos >= time.toNanos();
  }
}
