package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Backups of classic and serverless tables on MinIO. */
class BackupIT {
  private static final String BUCKET = "backups";

  private static FaultyS3 s3;
  private static Path bucketDirectory;

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(BackupIT::prepare);

  private final ServerlessCluster cluster = CLUSTER.get();
  private final TestCluster processes = cluster.processes();

  @BeforeAll
  static void startS3(@TempDir Path directory) throws IOException {
    assumeTrue(MinioServer.program().isPresent(), "minio is not installed");
    s3 = new FaultyS3(directory);
    s3.createBucket(BUCKET);
    bucketDirectory = directory.resolve("data").resolve(BUCKET);
  }

  @AfterAll
  static void stopS3() {
    if (s3 != null) {
      s3.close();
    }
  }

  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(ServerlessCluster.layout().nodeSetting("acks-timeout", "12s")).withDedicatedCompute();
    s3.configure(cluster, BUCKET);
    return cluster;
  }

  @Test
  void dataUsersAndFunctionsSurviveARoundTripThroughAServerlessTable() throws IOException {
    processes.createTable("shop", 4, "secret");
    SampleData classic;
    try (RespConnection client = connect("shop", "secret")) {
      classic = SampleData.write(client, "classic");
      assertThat(client.call("ACL", "SETUSER", "reader", "on", ">reading", "~*", "+get"))
          .isEqualTo(RespValue.OK);
      client.call("FUNCTION", "LOAD",
          "#!lua name=lib\nredis.register_function('answer', function() return 42 end)");
    }
    String id = backUp("shop");
    cluster.dropTable("shop");
    done(restore(id, Map.of("name", "cloud", "serverless", true)));
    done(cluster.api().delete("/backups/" + id));
    assertThat(s3.keys(BUCKET)).noneMatch(key -> key.contains(id));

    SampleData serverless;
    try (RespConnection client = connect("cloud", "secret")) {
      serverless = SampleData.write(client, "serverless");
      classic.assertIntact(client);
    }
    done(verify(backUp("cloud")));
    cluster.dropTable("cloud");
    done(restore("cloud", Map.of("name", "back", "serverless", false, "password", "changed")));
    try (RespConnection client = connect("back", "changed")) {
      SampleData.write(client, "new");
      classic.assertIntact(client);
      serverless.assertIntact(client);
      assertThat(client.call("FCALL", "answer", "1", "key").number()).isEqualTo(42);
      assertThat(client.call("AUTH", "reader@back", "reading")).isEqualTo(RespValue.OK);
      assertThat(client.call("SET", "key", "value").text()).startsWith("NOPERM");
    }
  }

  @Test
  void automaticBackupOfAServerlessTableCopiesOnlyTheChanges() throws IOException {
    done(cluster.api().post("/tables", Map.of("name", "nightly", "serverless", true, "slots", 2)));
    SampleData data;
    try (RespConnection client = connect("nightly", "")) {
      data = SampleData.write(client, "nightly");
      saveInBackground(client);
      client.call("SET", "later", "value");
      saveInBackground(client);
    }
    JsonNode first = backups("nightly").getLast();
    JsonNode second = backups("nightly").getFirst();
    assertThat(first.get("copiedBytes")).isEqualTo(first.get("bytes"));
    assertThat(second.get("copiedBytes").asLong()).isBetween(1L, 1000L)
        .isEqualTo(second.get("bytes").asLong() - first.get("bytes").asLong());

    cluster.dropTable("nightly");
    done(cluster.api().delete("/backups/" + first.get("id").asString()));
    done(verify("nightly"));
    done(restore("nightly", Map.of("name", "morning")));
    done(cluster.api().delete("/backups/" + second.get("id").asString()));
    assertThat(s3.keys(BUCKET)).noneMatch(key -> key.contains(second.get("series").asString()));
    try (RespConnection client = connect("morning", "")) {
      data.assertIntact(client);
      assertThat(client.call("GET", "later").text()).isEqualTo("value");
    }
  }

  private void saveInBackground(RespConnection client) throws IOException {
    int before = backups("nightly").size();
    assertThat(client.call("BGSAVE").text()).isEqualTo("Background saving started");
    ServerlessCluster.await("the backup is listed", () -> backups("nightly").size() > before);
    Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .until(() -> client.call("INFO", "persistence").text().contains("rdb_bgsave_in_progress:0"));
  }

  @Test
  void killDuringBackupAndRestoreLosesNothing() throws Exception {
    SampleData data = createReplicated("crash");
    // Manifests are written after the packs, and packs are read after a slot is marked incomplete.
    String id = done(killAt("PUT", "backups/data/\\S*manifest", () -> startBackup("crash"), () -> {}))
        .get("backup").asString();
    done(verify(id));
    done(killAt("GET", id + "\\S*pack", () -> restore(id, Map.of("name", "crash-copy")),
        () -> assertNotServed("crash-copy")));

    try (RespConnection client = connectToAllSlots("crash-copy")) {
      data.assertIntact(client);
      SampleData.write(client, "acknowledged-by-followers");
    }
    cluster.api().post("/tables/crash-copy/verification", Map.of()).good();
    ServerlessCluster.await("all followers equal their leaders",
        () -> cluster.api().get("/tables/crash-copy/verification").good().get("equal").asInt() == 8);
    cluster.awaitHealthyWal();
  }

  /** Kills the manager and the data nodes while a request of the job is in flight, and starts them again. */
  private AdminApi.Answer killAt(String method, String path, Supplier<AdminApi.Answer> startJob,
      Runnable beforeKill) throws Exception {
    List<Member> victims = Stream
        .concat(Stream.of(processes.manager()), cluster.nodes(NodeRole.DATA).stream()).toList();
    CompletableFuture<AdminApi.Answer> job = new CompletableFuture<>();
    Future<?> killed = s3.intercept(method, path, () -> {
      job.join().good();
      beforeKill.run();
      victims.forEach(Member::kill);
    });
    job.complete(startJob.get());
    killed.get(ServerlessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    victims.forEach(Member::launch);
    victims.forEach(member -> member.awaitReady(ServerlessCluster.TIMEOUT));
    return job.join();
  }

  private void assertNotServed(String table) {
    try (RespConnection client = processes.node(1).connect()) {
      RespValue selected = client.call("SELECT", table);
      assertThat((selected.isError() ? selected : client.call("DBSIZE")).text()).startsWith("TRYAGAIN");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void damagedOrMissingObjectFailsVerifyAndRestoreByName() throws IOException {
    createReplicated("fragile");
    String id = backUp("fragile");
    List<Path> packs = s3.keys(BUCKET).stream().filter(key -> key.contains(id) && key.endsWith(".pack"))
        .map(bucketDirectory::resolve)
        .sorted(Comparator.comparingLong(pack -> pack.resolve("xl.meta").toFile().length())).toList();
    Path largest = packs.getLast();
    // MinIO keeps a small object with its checksum in this file, so it now serves other bytes without an error.
    Files.copy(packs.getFirst().resolve("xl.meta"), largest.resolve("xl.meta"),
        StandardCopyOption.REPLACE_EXISTING);
    assertUnusable(id, largest.getFileName() + " is damaged");
    TestCluster.delete(largest);
    assertUnusable(id, largest.getFileName() + " is missing");
  }

  private void assertUnusable(String id, String error) {
    assertThat(ended(verify(id)).path("error").asString()).contains(error);
    for (boolean serverless : List.of(false, true)) {
      assertThat(
          ended(restore(id, Map.of("name", "partial", "serverless", serverless))).path("error").asString())
          .contains(error);
      assertThat(cluster.api().get("/tables/partial").status()).isEqualTo(404);
    }
  }

  @Test
  void archiveRestoresTheMomentBeforeFlushAllAndOutlivesADoubling() throws IOException {
    SampleData inImage = createReplicated("ledger");
    cluster.api().put("/tables/ledger/backup-policy", Map.of("archive", true)).good();
    ServerlessCluster.await("the archive has an image",
        () -> cluster.api().get("/tables/ledger/backup-policy").good().has("lastBackupAt"));
    try (RespConnection client = connect("ledger", "")) {
      SampleData inArchive = SampleData.write(client, "archived");
      Instant before = Instant.now();
      ServerlessCluster.await("the clock advances", () -> System.currentTimeMillis() > before.toEpochMilli());
      assertThat(client.call("FLUSHALL")).isEqualTo(RespValue.OK);
      done(restore("ledger", Map.of("name", "earlier", "at", before.toString())));
      try (RespConnection earlier = connect("earlier", "")) {
        inImage.assertIntact(earlier);
        inArchive.assertIntact(earlier);
      }
      assertThat(restore("ledger", Map.of("name", "never", "at", "1h")).body().get("code").asString())
          .isEqualTo("outside_window");

      SampleData beforeSplit = SampleData.write(client, "split");
      done(cluster.api().post("/tables/ledger/double", Map.of()));
      ServerlessCluster.await("a new image has all slots",
          () -> backups("ledger").getFirst().get("slots").asInt() == 8);
      done(restore("ledger", Map.of("name", "doubled", "replicas", 1)));
      try (RespConnection doubled = connect("doubled", "")) {
        beforeSplit.assertIntact(doubled);
        assertThat(doubled.call("DBSIZE")).isEqualTo(client.call("DBSIZE"));
      }
    }
    cluster.dropTable("ledger");
  }

  @Test
  void retentionDeletesScheduledBackupsButNotThoseOfOtherTriggers() throws IOException {
    processes.createTable("daily", 1, "");
    try (RespConnection client = connect("daily", "")) {
      assertThat(client.call("LASTSAVE").number()).as("the node's start").isPositive();
      assertThat(client.call("BGSAVE", "NOW").text()).isEqualTo("ERR syntax error");
      assertThat(client.call("BGSAVE").text()).isEqualTo("Background saving started");
      Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
          .until(() -> client.call("INFO", "persistence").text().contains("rdb_bgsave_in_progress:0"));
      assertThat(client.call("LASTSAVE").number()).isEqualTo(
          Instant.parse(backups("daily").getFirst().get("finishedAt").asString()).getEpochSecond());
    }
    backUp("daily");
    assertThat(cluster.api().put("/tables/daily/backup-policy", Map.of("keep", 0)).status()).isEqualTo(400);
    cluster.api().put("/tables/daily/backup-policy", Map.of("every", "1s", "keep", 1)).good();
    ServerlessCluster.await("a scheduled backup exists", () -> backups("daily").size() > 2);
    JsonNode first = backups("daily").getFirst();
    ServerlessCluster.await("it is replaced", () -> !backups("daily").contains(first));
    cluster.api().delete("/tables/daily/backup-policy").good();
    assertThat(backups("daily")).extracting(backup -> backup.get("trigger").asString())
        .containsOnly("schedule", "manual", "bgsave");
  }

  @Test
  @Soak
  void anotherClusterRestoresWithTheCommandLine(@TempDir Path logs) throws IOException {
    SampleData data = createReplicated("portable");
    String id = backUp("portable");
    try (ServerlessCluster other = ServerlessCluster
        .prepare(TestCluster.of(0).node("node-1", "data,storage")).withDedicatedCompute()) {
      s3.configure(other, BUCKET);
      TestCluster classic = other.processes();
      classic.node(1).setRoles("data");
      classic.startAll();
      try (JavaProcess cli = JavaProcess.start("cli", logs.resolve("cli.log"), "io.pika.cli.PikaMain",
          List.of("-XX:TieredStopAtLevel=1"),
          List.of("backup", "restore", "portable", "moved", "--replicas", "1", "--token",
              classic.adminToken(), "--manager",
              "http://127.0.0.1:" + classic.manager().setting("port")))) {
        assertThat(cli.awaitExit(ServerlessCluster.TIMEOUT)).as(cli.log()).isZero();
        assertThat(cli.log()).contains("table moved is restored from backup " + id);
      }
      try (RespConnection client = TestCluster.connect(classic.node(1), "moved", "")) {
        data.assertIntact(client);
      }
    }
  }

  private SampleData createReplicated(String table) throws IOException {
    done(cluster.api().post("/tables", Map.of("name", table, "slots", 4, "replicas", 3, "acks", "majority")));
    try (RespConnection client = connectToAllSlots(table)) {
      return SampleData.write(client, table);
    }
  }

  private RespConnection connectToAllSlots(String table) throws IOException {
    RespConnection client = connect(table, "");
    Replies.awaitSuccess(client, "DBSIZE");
    return client;
  }

  private RespConnection connect(String table, String password) throws IOException {
    RespConnection client = TestCluster.connect(processes.node(1), table, password);
    client.timeout(ServerlessCluster.TIMEOUT);
    return client;
  }

  private List<JsonNode> backups(String table) {
    return cluster.api().get("/backups?table=" + table).good().get("backups").valueStream().toList();
  }

  private AdminApi.Answer startBackup(String table) {
    return cluster.api().post("/tables/" + table + "/backups", Map.of());
  }

  private String backUp(String table) {
    return done(startBackup(table)).get("backup").asString();
  }

  private AdminApi.Answer verify(String backup) {
    return cluster.api().post("/backups/" + backup + "/verify", Map.of());
  }

  private AdminApi.Answer restore(String backup, Map<String, ?> options) {
    return cluster.api().post("/backups/" + backup + "/restore", options);
  }

  /** Returns the job's result. */
  private JsonNode done(AdminApi.Answer started) {
    JsonNode job = ended(started);
    assertThat(job.get("status").asString()).as(job.toString()).isEqualTo("done");
    return job.path("result");
  }

  private JsonNode ended(AdminApi.Answer started) {
    String path = "/jobs/" + started.good().get("id").asLong() + "?wait=1";
    return Awaitility.await().pollDelay(Duration.ZERO).atMost(ServerlessCluster.TIMEOUT)
        .until(() -> cluster.api().get(path).good(), job -> !job.get("status").asString().equals("running"));
  }
}
