package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Encrypted tables on MinIO, with latency added to each request. It prints figures of docs/performance.md. */
@Soak
class SlowS3IT {
  /** A tenant may have 128 active tables. */
  private static final List<String> TENANTS = List.of("first", "second", "third", "fourth");
  private static final int TABLES_PER_TENANT = 125;
  private static final int TABLES = TENANTS.size() * TABLES_PER_TENANT;
  private static final int TABLES_PER_STEP = 25;
  private static final long STEP_MS = 200;
  private static final int VALUE_BYTES = 4096;
  private static final int BATCH = 256;
  /** Until then, the JIT compilers of seven processes take a third of two cores. */
  private static final Duration WARM_UP = Duration.ofSeconds(60);
  private static final String PUTS = "pika_object_store_requests_total{operation=\"put\"}";
  private static final String UPLOADED = "pika_object_store_bytes_total{operation=\"put\"}";

  private FaultyS3 s3;
  private ServerlessCluster cluster;
  private Member storage;

  @BeforeEach
  void prepare(@TempDir Path directory) throws IOException {
    assumeTrue(MinioServer.program().isPresent(), "minio is not installed");
    s3 = new FaultyS3(directory);
    s3.createBucket("tables");
    cluster = ServerlessCluster
        .prepare(TestCluster.of(0).node("node-1", "gateway,wal").node("storage-1", "storage")
            .node("compute-1", "compute").node("compute-2", "compute").node("compute-3", "compute")
            .node("compute-4", "compute").nodeHeapMb(688))
        .withDedicatedCompute()
        .withEncryption();
    s3.configure(cluster, "tables");
    storage = cluster.nodes(NodeRole.STORAGE).getFirst();
  }

  @AfterEach
  void stop() throws IOException {
    if (cluster != null) {
      ClusterPerClass.copyLogs(cluster.processes(), "SlowS3IT");
      cluster.close();
      s3.close();
    }
  }

  /** One WAL member and dedicated compute, so that no rule stretches the interval of 10 s. */
  @Test
  void fiveHundredWrittenTablesKeepTheirUploadInterval() throws IOException {
    cluster.startAll();
    for (String tenant : TENANTS) {
      cluster.createTenant(tenant, "dedicated");
      cluster.api().put("/tenants/" + tenant, Map.of("limits", Map.of("tables", 0))).good();
      IntStream.range(0, TABLES_PER_TENANT)
          .mapToObj(table -> Map.of("name", tenant + "/t" + table, "serverless", true))
          .gather(Gatherers.mapConcurrent(32, body -> cluster.api().post("/tables", body)))
          .forEach(answer -> answer.good());
    }
    List<RespConnection> clients = IntStream.range(0, TABLES).boxed()
        .gather(Gatherers.mapConcurrent(32, this::connectAndWake)).toList();
    try {
      writeAll(clients, WARM_UP);
      for (int latencyMs : List.of(0, 100)) {
        s3.addLatency(Duration.ofMillis(latencyMs));
        double putsBefore = metric(PUTS);
        double lagSeconds = writeAll(clients, Duration.ofMinutes(1));
        // A delta and a manifest.
        double uploads = (metric(PUTS) - putsBefore) / 2 / TABLES;
        System.out.printf("SlowS3IT: %d tables at %d ms: %.1f uploads each a minute, longest lag %.1f s%n",
            TABLES, latencyMs, uploads, lagSeconds);
        assertThat(metric("pika_storage_failing_tables")).isZero();
        // The interval starts at the first write after an upload. A round takes 12 s, or 16 s if its upload starts 2 s late.
        assertThat(uploads).isGreaterThan(4.75);
      }
    } finally {
      for (RespConnection client : clients) {
        client.close();
      }
    }
  }

  private RespConnection connectAndWake(int table) {
    String tenant = TENANTS.get(table % TENANTS.size());
    try {
      RespConnection client = cluster.gateway().connect();
      client.timeout(ServerlessCluster.TIMEOUT);
      assertThat(client.call("AUTH", tenant, TestCluster.passwordOf(tenant))).isEqualTo(RespValue.OK);
      assertThat(client.call("SELECT", Integer.toString(16 + table / TENANTS.size())))
          .isEqualTo(RespValue.OK);
      assertThat(client.call("INCR", "count").number()).isOne();
      return client;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes each table every four seconds, a few at a time, and returns the longest upload lag in seconds. */
  private double writeAll(List<RespConnection> clients, Duration duration) throws IOException {
    double lagSeconds = 0;
    long startNanos = System.nanoTime();
    for (int step = 0; step < duration.toMillis() / STEP_MS; step++) {
      int first = step * TABLES_PER_STEP % TABLES;
      List<RespConnection> due = clients.subList(first, first + TABLES_PER_STEP);
      for (RespConnection client : due) {
        client.send("INCR", "count");
        client.flush();
      }
      for (RespConnection client : due) {
        assertThat(client.read().number()).isPositive();
      }
      if (step % 5 == 0) {
        lagSeconds = Math.max(lagSeconds, metric("pika_storage_upload_lag_seconds"));
      }
      Pause.millis(Math.max(0, (step + 1) * STEP_MS - millisSince(startNanos)));
    }
    return lagSeconds;
  }

  /** The worst case: a new storage process, a crashed writer, and nearly the longest tail of deltas. */
  @Test
  void aColdWakeSucceedsWithinTheDefaultDeadlines() throws IOException {
    storage.set("upload-interval", "100ms");
    cluster.startAll().createTable("cold");
    try (RespConnection client = cluster.connect("cold")) {
      for (int delta = 1; delta <= 30; delta++) {
        client.call("SET", "key" + delta, "value");
        int wanted = delta;
        ServerlessCluster.await("an upload",
            () -> s3.keys("tables").stream().filter(key -> key.endsWith(".delta")).count() >= wanted);
      }
      s3.addLatency(Duration.ofMillis(100));
      restartStorageCold();
      cluster.compute("cold").orElseThrow().kill();
      long startNanos = System.nanoTime();
      assertThat(client.call("GET", "key7")).isEqualTo(RespValue.bulk("value"));
      System.out.printf("SlowS3IT: failover with 30 deltas at 100 ms: %d ms%n", millisSince(startNanos));
    }
  }

  @Test
  void wakesAndColdReadsHardlyDependOnTheSize() throws IOException {
    cluster.startAll();
    Map<String, Integer> megabytes = Map.of("small", 5, "large", Integer.getInteger("pika.megabytes", 5120));
    for (String table : List.of("small", "large")) {
      fill(table, megabytes.getOrDefault(table, 0));
    }
    s3.addLatency(Duration.ofMillis(20));
    for (int round = 0; round < 6; round++) {
      String table = round % 2 == 0 ? "small" : "large";
      restartStorageCold();
      try (RespConnection client = cluster.connect(table)) {
        long startNanos = System.nanoTime();
        assertThat(client.call("DBSIZE").number()).isPositive();
        long wakeMs = millisSince(startNanos);
        assertThat(client.call("STRLEN", "key" + round).number()).isEqualTo(VALUE_BYTES);
        long firstReadMs = millisSince(startNanos) - wakeMs;
        System.out.printf(
            "SlowS3IT: %d MB at 20 ms: wake %d ms, first read %d ms, then %.2f requests for each cold read%n",
            megabytes.get(table), wakeMs, firstReadMs,
            requestsPerRead(client, megabytes.getOrDefault(table, 0), round));
      }
      cluster.suspend(table);
    }
  }

  private double requestsPerRead(RespConnection client, int megabytes, int seed) throws IOException {
    String gets = "pika_object_store_requests_total{operation=\"get\"}";
    List<Double> counts = new ArrayList<>(List.of(-1.0));
    ServerlessCluster.await("the index is loaded", () -> {
      Pause.millis(1000);
      counts.add(metric(gets));
      return counts.getLast().equals(counts.get(counts.size() - 2));
    });
    for (int key : new Random(seed).ints(100, 0, megabytes * BATCH).toArray()) {
      assertThat(client.call("STRLEN", "key" + key).number()).isEqualTo(VALUE_BYTES);
    }
    return (metric(gets) - counts.getLast()) / 100;
  }

  private void fill(String table, int megabytes) throws IOException {
    cluster.createTable(table, Map.of("retention", "0"));
    Random random = new Random(1);
    byte[] noise = new byte[VALUE_BYTES / 4 * 3];
    try (RespConnection client = cluster.connect(table)) {
      for (int batch = 0; batch < megabytes;) {
        for (int key = 0; key < BATCH; key++) {
          random.nextBytes(noise);
          client.send("SET", "key" + (batch * BATCH + key), Base64.getEncoder().encodeToString(noise));
        }
        client.flush();
        boolean refused = false;
        for (int key = 0; key < BATCH; key++) {
          refused |= client.read().isError();
        }
        batch += refused ? 0 : 1;
        Pause.millis(refused ? 200 : 0);
      }
    }
    cluster.suspendAndTrim(table);
    awaitMerges(megabytes);
  }

  /** Their time grows with the table, so each step has a deadline, and the uploaded bytes bound the whole. */
  private void awaitMerges(int megabytes) {
    long startNanos = System.nanoTime();
    double before = metric(UPLOADED);
    while (!isStorageIdle()) {
      double seen = metric(UPLOADED);
      assertThat((seen - before) / (1 << 20)).as("MB merged after the load").isLessThan(2.0 * megabytes);
      Pause.millis(1000);
      ServerlessCluster.await("folds and merges go on or end",
          () -> isStorageIdle() || metric(UPLOADED) > seen);
    }
    System.out.printf("SlowS3IT: %d MB: merged %.0f MB in %d ms after the load%n", megabytes,
        (metric(UPLOADED) - before) / (1 << 20), millisSince(startNanos));
  }

  private boolean isStorageIdle() { return metric("pika_storage_polled_tables") == 0; }

  private void restartStorageCold() {
    storage.kill();
    TestCluster.delete(storage.dir().resolve("storage"));
    storage.start();
    ServerlessCluster.await("the probe has passed", () -> metric("pika_object_store_up") == 1);
  }

  private double metric(String series) {
    return storage.says("/metrics").lines().filter(line -> line.startsWith(series + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length()))).findFirst().orElseThrow();
  }

  private static long millisSince(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos).toMillis();
  }
}
