package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Serverless tables on MinIO: outages, a wrong bucket, and what a suspended table costs. */
class S3IT {
  private static final String BUCKET = "tables";
  private static final int WAL_LIMIT_KB = 512;
  private static final int VALUE_KB = 16;
  private static final String VALUE = "v".repeat(VALUE_KB << 10);
  /** Longer than the upload interval and than the storage server's idle poll. */
  private static final Duration SILENCE = Duration.ofSeconds(5);

  private static FaultyS3 s3;

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(S3IT::prepare);

  private final ServerlessCluster cluster = CLUSTER.get();
  private final Member storage = cluster.processes().node(1);

  @BeforeAll
  static void startS3(@TempDir Path directory) throws IOException {
    assumeTrue(MinioServer.program().isPresent(), "minio is not installed");
    s3 = new FaultyS3(directory);
    s3.createBucket(BUCKET);
  }

  @AfterAll
  static void stopS3() {
    if (s3 != null) {
      s3.close();
    }
  }

  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(ServerlessCluster.smallLayout().nodeSetting("wal-table-limit", WAL_LIMIT_KB + "kb"))
        .withDedicatedCompute();
    cluster.processes().manager().set("heartbeat-interval", "500ms");
    s3.switchTo(FaultyS3.Mode.WORKING);
    s3.configure(cluster, BUCKET);
    return cluster;
  }

  @ParameterizedTest
  @CsvSource({"DOWN, s3://tables", "THROTTLING, SlowDown"})
  void writesContinueUpToTheWalLimitAndResumeAfterTheOutage(FaultyS3.Mode outage, String cause)
      throws IOException {
    String table = outage.name().toLowerCase(Locale.ROOT);
    cluster.createTable(table);
    try (RespConnection client = cluster.connect(table)) {
      assertThat(client.call("SET", "greeting", "hello")).isEqualTo(RespValue.OK);
      s3.switchTo(outage);

      int fitting = WAL_LIMIT_KB / VALUE_KB;
      for (int key = 0; key < fitting; key++) {
        assertThat(client.call("SET", "key" + key, VALUE)).as("write %d", key).isEqualTo(RespValue.OK);
      }
      assertThat(client.call("SET", "refused", VALUE).text()).startsWith("WALFULL").contains("object store");
      assertThat(client.call("GET", "greeting")).isEqualTo(RespValue.bulk("hello"));
      await("the table's status names the cause",
          () -> cluster.view(table).get("uploadError").asString().contains(cause));

      s3.switchTo(FaultyS3.Mode.WORKING);
      Replies.awaitSuccess(client, "SET", "greeting", "again");
      cluster.suspendAndTrim(table);
      for (int key = 0; key < fitting; key++) {
        assertThat(client.call("GET", "key" + key)).isEqualTo(RespValue.bulk(VALUE));
      }
      assertThat(client.call("EXISTS", "refused").number()).isZero();
    }
    awaitWorkingStore();
  }

  @Test
  void wrongBucketIsNamedAndNeverLooksLikeAnEmptyTable() throws IOException {
    cluster.createTable("moved");
    try (RespConnection client = cluster.connect("moved")) {
      SampleData sample = SampleData.write(client, "uploaded");
      cluster.suspendAndTrim("moved");

      restartStorageWithEmptyDisk("typo");
      Replies.awaitError("bucket 'typo' does not exist", client, "GET", "key");
      s3.createBucket("typo");
      assertThat(Replies.awaitError("wrong bucket", client, "GET", "key")).contains("s3://typo");

      restartStorageWithEmptyDisk(BUCKET);
      Replies.awaitSuccess(client, "GET", "key");
      sample.assertIntact(client);
    }
    awaitWorkingStore();
  }

  @Test
  void suspendedTablesHaveNoProcessThreadOpenFileOrS3Request() throws IOException {
    // The first table starts what all tables share.
    useAndSuspend("first");
    stopIdleComputeNodes();
    // Files that are still open for the first table would hide as many that later tables leak.
    Awaitility.await("idle cache files are closed").atMost(ServerlessCluster.TIMEOUT)
        .until(() -> storage.says("/metrics").lines()
            .anyMatch(line -> line.matches("pika_storage_open_files\\S* 0(\\.0)?")));
    List<Member> servers = List.of(storage, cluster.gateway());
    List<Footprint> before = servers.stream().map(Footprint::of).toList();

    cluster.pool().startRefilling();
    for (int table = 0; table < Sizes.of(2, 20); table++) {
      useAndSuspend("idle" + table);
    }
    stopIdleComputeNodes();

    AtomicLong seen = new AtomicLong();
    Awaitility.await("S3 gets no request").during(SILENCE).atMost(ServerlessCluster.TIMEOUT)
        .until(s3::requestBytes, bytes -> seen.getAndSet(bytes) == bytes);
    assertThat(seen).hasPositiveValue();
    for (Member server : servers) {
      Footprint earlier = before.get(servers.indexOf(server));
      Awaitility.await().atMost(ServerlessCluster.TIMEOUT).untilAsserted(() -> {
        Footprint now = Footprint.of(server);
        assertThat(now.threads()).as("before: %s", earlier)
            .hasSizeLessThanOrEqualTo(earlier.threads().size());
        assertThat(now.files()).as("before: %s", earlier).hasSizeLessThanOrEqualTo(earlier.files().size());
      });
    }
    cluster.pool().startRefilling();
  }

  /** Each process in the pool opens an append stream, which has a thread on the WAL leader. */
  private void stopIdleComputeNodes() {
    await("the pool is full", () -> cluster.nodes(NodeRole.COMPUTE).stream().allMatch(Member::isReady));
    cluster.pool().stopRefilling();
    cluster.nodes(NodeRole.COMPUTE).forEach(Member::terminate);
  }

  @Test
  void aKilledStorageServerDoesNotFetchWhatItsDiskCacheHeld() throws IOException {
    cluster.createTable("cached");
    try (RespConnection client = cluster.connect("cached")) {
      SampleData data = SampleData.write(client, "cached");
      cluster.suspendAndTrim("cached");
      String prefix = cluster.view("cached").get("objectPrefix").asString();
      Future<?> fetch = s3.intercept("GET", prefix + "data/", () -> {});

      storage.kill();
      storage.start();
      awaitWorkingStore();
      data.assertIntact(client);
      assertThat(fetch).isNotDone();

      cluster.suspendAndTrim("cached");
      restartStorageWithEmptyDisk(BUCKET);
      awaitWorkingStore();
      data.assertIntact(client);
      assertThat(fetch).isDone();
    }
  }

  private void useAndSuspend(String table) throws IOException {
    cluster.createTable(table);
    try (RespConnection client = cluster.connect(table)) {
      SampleData.write(client, table);
    }
    JavaProcess compute = cluster.compute(table).orElseThrow().process();
    cluster.suspendAndTrim(table);
    compute.awaitExit(ServerlessCluster.TIMEOUT);
  }

  private void restartStorageWithEmptyDisk(String bucket) {
    storage.kill();
    TestCluster.delete(storage.dir().resolve("storage"));
    s3.configure(cluster, bucket);
    storage.start();
  }

  private void awaitWorkingStore() {
    await("the storage server reports no error",
        () -> cluster.status().get("storage").get(0).get("error").asString().isEmpty());
  }
}
