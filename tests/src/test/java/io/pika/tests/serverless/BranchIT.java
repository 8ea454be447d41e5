package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Branches, retention and garbage collection on MinIO, with the storage server killed at chosen requests. */
class BranchIT {
  private static final String BUCKET = "branches";
  /** Enough for a fold when the table is suspended. */
  private static final String LARGE = "v".repeat(300_000);
  private static FaultyS3 s3;

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(BranchIT::prepare);

  private final ServerlessCluster cluster = CLUSTER.get();
  private final Member storage = cluster.nodes(NodeRole.STORAGE).getFirst();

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

  /** Only a suspend or a branch starts an upload. */
  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(ServerlessCluster.smallLayout().node("node-1", "data,wal").node("storage-1", "storage")
            .nodeSetting("upload-interval", "10m"));
    cluster.processes().manager().set("heartbeat-interval", "500ms");
    s3.configure(cluster, BUCKET);
    return cluster;
  }

  @Test
  void branchFromBeforeFlushallOutlivesItsParentAndNothingIsLeftInTheEnd() throws IOException {
    cluster.createTable("shop", Map.of("slots", 4));
    SampleData sample;
    Instant beforeFlush;
    try (RespConnection client = cluster.connect("shop")) {
      sample = SampleData.write(client, "shop");
      assertThat(client.call("SET", "large", LARGE)).isEqualTo(RespValue.OK);
      beforeFlush = Instant.ofEpochMilli(System.currentTimeMillis());
      await("the next millisecond", () -> System.currentTimeMillis() > beforeFlush.toEpochMilli());
      assertThat(client.call("FLUSHALL")).isEqualTo(RespValue.OK);
      assertThat(client.call("SET", "later", "1")).isEqualTo(RespValue.OK);
    }
    cluster.suspendAndTrim("shop");
    await("a fold archives a manifest", () -> !objects("shop", "history/").isEmpty());
    cluster.awaitJob(branch("shop", "rescued", beforeFlush.toString()));
    assertThat(objects("rescued", "data/")).as("copied data").isEmpty();

    setRetention("shop", "2s");
    await("the suspended table's history expires", () -> objects("shop", "history/").isEmpty());
    assertThat(branch("shop", "late", beforeFlush.toString()).body().toString()).contains("outside_window");
    cluster.dropTable("shop");
    try (RespConnection client = connect("rescued")) {
      sample.assertIntact(client);
      assertThat(client.call("EXISTS", "later").number()).isZero();
      assertThat(client.call("INCR", "counter").number()).isOne();
      cluster.awaitJob(branch("rescued", "second", "now"));
      assertThat(client.call("INCR", "counter").number()).isEqualTo(2);
    }
    cluster.dropTable("rescued");
    storage.kill();
    startStorageWithEmptyDisk();
    try (RespConnection client = connect("second")) {
      sample.assertIntact(client);
      assertThat(client.call("GET", "large")).isEqualTo(RespValue.bulk(LARGE));
      assertThat(client.call("GET", "counter")).isEqualTo(RespValue.bulk("1"));
    }
    cluster.dropTable("second");
    assertThat(s3.keys(BUCKET)).noneMatch(key -> key.contains("/tables/"));
  }

  @Test
  @Soak
  void killDuringUploadFoldCollectionAndBranchLosesNothing() throws Exception {
    cluster.createTable("source", Map.of("retention", "0"));
    SampleData sample;
    try (RespConnection client = cluster.connect("source")) {
      sample = SampleData.write(client, "source");
      assertThat(client.call("SET", "large", LARGE)).isEqualTo(RespValue.OK);
    }
    // Upload: the delta is stored, but not its manifest.
    killAt("PUT", "/manifests/", () -> cluster.suspend("source"));
    // Fold: the pack is stored, but not published.
    killAt("PUT", "/history/", this::launchStorageWithEmptyDisk);
    // Collection: the deltas are deleted, but not the abandoned pack.
    killAt("DELETE", "\\.pack", this::launchStorageWithEmptyDisk);
    startStorageWithEmptyDisk();
    await("the collection finishes", () -> objects("source", "history/").isEmpty());
    assertThat(objects("source", "data/")).singleElement().asString().endsWith(".pack");

    await("the manager reaches the storage server",
        () -> cluster.api().get("/tables/source/timeline").status() == 200);
    // Branch: the reference is stored, but not the first manifest.
    List<AdminApi.Answer> jobs = new ArrayList<>();
    killAt("PUT", "/manifests/0+1\\.manifest", () -> jobs.add(branch("source", "copy", "now")));
    startStorageWithEmptyDisk();
    cluster.awaitJob(jobs.getFirst());
    for (String table : List.of("source", "copy")) {
      try (RespConnection client = connect(table)) {
        sample.assertIntact(client);
        assertThat(client.call("GET", "large")).isEqualTo(RespValue.bulk(LARGE));
      }
      cluster.dropTable(table);
    }
    assertThat(s3.keys(BUCKET)).noneMatch(key -> key.contains("/tables/"));
  }

  private void killAt(String method, String pathPattern, Runnable trigger) throws Exception {
    Future<?> killed = s3.intercept(method, pathPattern, storage::kill);
    trigger.run();
    killed.get(ServerlessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private void launchStorageWithEmptyDisk() {
    TestCluster.delete(storage.dir().resolve("storage"));
    storage.launch();
  }

  private void startStorageWithEmptyDisk() {
    launchStorageWithEmptyDisk();
    storage.awaitReady(ServerlessCluster.TIMEOUT);
  }

  private AdminApi.Answer branch(String source, String name, String at) {
    return cluster.api().post("/tables/" + source + "/branches?wait=0", Map.of("name", name, "at", at));
  }

  private void setRetention(String table, String retention) {
    cluster.api().put("/tables/" + table + "/retention", Map.of("retention", retention)).good();
  }

  private RespConnection connect(String table) throws IOException {
    await("the gateway knows table " + table, () -> TestCluster.serves(cluster.gateway(), table, ""));
    return cluster.connect(table);
  }

  private List<String> objects(String table, String directory) {
    String pattern = ".*/tables/" + cluster.processes().table(table).get("id").asInt() + "-\\w+/" + directory
        + ".*";
    return s3.keys(BUCKET).stream().filter(key -> key.matches(pattern)).toList();
  }
}
