package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Ports;
import io.pika.cli.local.Probe;
import io.pika.core.process.LocalFiles;
import io.pika.core.process.LocalProcess;
import io.pika.testkit.dataset.MixedDataset;
import io.pika.testkit.etcd.TestCertificates;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.launcher.Launcher.Run;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoublePredicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standalone server and its bucket: what {@code up} and {@code doctor} claim, and the way back from a lost disk. */
class StandaloneBucketIT {
  private static final String PASSWORD = "a-password-for-the-test";
  private static final String STORE = "s3://tables/pika";
  private static final String TOKEN = "a-token-for-the-health-checks";

  private final Path temporary;
  private final int port = Launcher.freeBase(16_320);
  private final MixedDataset dataset = new MixedDataset(1);
  private final Launcher pika;

  StandaloneBucketIT(@TempDir Path temporary) {
    this.temporary = temporary;
    String absent = temporary.resolve("no-aws-profile").toString();
    this.pika = Launcher.ofCheckout(temporary,
        Map.of("AWS_ACCESS_KEY_ID", MinioServer.ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", MinioServer.SECRET_KEY,
            "AWS_REGION", MinioServer.REGION, "AWS_EC2_METADATA_DISABLED", "true", "AWS_CONFIG_FILE", absent,
            "AWS_SHARED_CREDENTIALS_FILE", absent))
        .with(Launcher.SHORT_LIVED);
  }

  @AfterEach
  void stop() throws IOException {
    kill();
  }

  /** Everything comes from standalone.yaml, with paths relative to the server's directory. */
  @Test
  void aRefusedBucketFailsUpAndTakesNoData() throws Exception {
    TestCertificates tls = TestCertificates.make(temporary, "tls");
    try (MockS3 s3 = new MockS3(tls)) {
      Path etc = Files.createDirectories(pika.dir().resolve("etc"));
      Files.copy(tls.authority(), etc.resolve("ca.pem"));
      Files.writeString(etc.resolve("token"), TOKEN);
      Files.write(etc.resolve("standalone.yaml"),
          List.of("port: " + port, "object-store: s3://mock/pika", "s3-endpoint: " + s3.endpoint(),
              "s3-region: " + MockS3.REGION, "s3-ca-file: etc/ca.pem", "admin-token-file: etc/token",
              "tls-cert-file: " + tls.certificate(), "tls-key-file: " + tls.key(), "wake-timeout: 2s"));
      s3.mode = MockS3.Mode.UNORDERED;
      pika.assertFails("does not list keys in ascending order", "up", "--standalone");
      s3.mode = MockS3.Mode.OVERWRITING;
      Run foreground = pika.run("server", "standalone", "--set=dir=" + pika.dir(), "--set=port=" + port,
          "--set=object-store=s3://mock/pika", "--set=s3-endpoint=" + s3.endpoint(),
          "--set=s3-region=" + MockS3.REGION, "--set=s3-ca-file=" + tls.authority());
      assertThat(foreground.out()).contains("ignores If-None-Match");
      assertThat(foreground.exitCode()).isEqualTo(1);
      assertThat(pika.dir().resolve("cluster.json")).doesNotExist();

      s3.mode = MockS3.Mode.WORKING;
      assertThat(pika.succeed("up", "--standalone").out()).contains("Console: https://");
      pika.succeed("tenant", "create", "acme", "--password", PASSWORD);
      s3.mode = MockS3.Mode.DENYING;
      assertThat(pika.run("doctor").out()).containsPattern("fail +store +.*access denied");

      kill();
      s3.mode = MockS3.Mode.OVERWRITING;
      Run up = pika.run("up");
      assertThat(up.err()).contains("ignores If-None-Match").doesNotContain("storage is ready");
      assertThat(up.exitCode()).isEqualTo(1);
      assertThat(ready().status()).isEqualTo(503);
      try (RespConnection client = connect("acme")) {
        assertThat(client.call("SET", "key", "value").isError()).isTrue();
        s3.mode = MockS3.Mode.WORKING;
        pika.succeed("up");
        assertThat(ready().status()).isEqualTo(200);
        assertThat(client.call("SET", "key", "value", "NX")).isEqualTo(RespValue.OK);
      }
    }
  }

  @Test
  void upNamesWhatIsWrongWithABucketAndSurvivesItsOutage() throws Exception {
    try (MinioServer minio = startMinio()) {
      Launcher wrongKey = pika.with("AWS_SECRET_ACCESS_KEY=mistyped");
      pika.assertFails("bucket 'absent' does not exist", "up", "--standalone", "--base-port=" + port,
          "--object-store=s3://absent", "--s3-endpoint=" + minio.endpoint());
      wrongKey.assertFails("the credentials were rejected", up(minio));
      assertThat(pika.dir().resolve("cluster.json")).doesNotExist();

      pika.succeed(up(minio));
      try (AdminApi api = api(adminToken())) {
        createTenant(api, "acme");
      }
      try (RespConnection client = connect("acme")) {
        assertThat(client.call("SET", "key", "value")).isEqualTo(RespValue.OK);
      }
      minio.stop();
      kill();
      wrongKey.assertFails("The server keeps running", "up");
      assertThat(ready().status()).isEqualTo(200);

      minio.restart();
      assertThat(pika.succeed("up").err()).contains("restarting standalone");
      try (RespConnection client = connect("acme")) {
        assertThat(client.call("GET", "key")).isEqualTo(RespValue.bulk("value"));
      }
      assertThat(pika.succeed("doctor").out()).containsPattern("ok +store +" + STORE);
    }
  }

  @Test
  void oneCommandBringsBackALostDisk() throws Exception {
    try (MinioServer minio = startMinio()) {
      pika.succeed(up(minio));
      String key = "--master-key-file="
          + Files.copy(pika.dir().resolve("master.key"), temporary.resolve("kept.key"));
      String admin = adminToken();
      String lostId;
      String ofIdle;
      try (AdminApi api = api(admin)) {
        lostId = api.get("/cluster").good().get("clusterId").asString();
        createTenant(api, "idle");
        createTenant(api, "acme");
        writeAndUpload(api, "first");
        api.put("/tables/acme%2Fdb0/backup-policy", Map.of("every", "1d")).good();
        api.put("/accounts/ann", Map.of("role", "viewer", "password", PASSWORD)).good();
        ofIdle = api.post("/tokens", Map.of("name", "ci", "tenant", "idle", "role", "viewer")).good()
            .get("token").asString();
        awaitMetadataBackup(api);
      }
      loseDisk();

      Map<Path, Long> before = objects();
      assertThat(pika.succeed(up(minio)).err()).contains("up --standalone --recover --object-store " + STORE);
      loseDisk();
      assertThat(objects()).containsAllEntriesOf(before);
      pika.assertFails("missing master key", up(minio, "--recover"));
      assertThat(pika.dir().resolve("cluster.json")).doesNotExist();

      assertThat(pika.succeed(up(minio, "--recover", key)).err()).containsPattern("acme/db0: read \\d")
          .contains("2 tenants, 2 tokens, 1 account", "recovered 1 table of " + lostId);
      try (RespConnection acme = connect("acme"); AdminApi api = api(admin); AdminApi idle = api(ofIdle)) {
        assertThat(acme.call("LPOP", "generation")).isEqualTo(RespValue.bulk("first"));
        dataset.verify(acme);
        connect("idle").close();
        api.get("/accounts/ann").good();
        assertThat(api.get("/tables/acme%2Fdb0/backup-policy").good().has("every")).isTrue();
        idle.get("/tables").good();

        api.delete("/tenants/idle").good();
        ServerlessCluster.await("the tenant is deleted", () -> api.get("/tenants/idle").status() == 404);
        assertThat(pika.succeed("up", "--recover").err()).contains("has changed nothing");
        createTenant(api, "idle");
        pika.assertFails("the name is taken", "meta", "recover", lostId);
        assertThat(idle.get("/tables").status()).as("a namesake gets no token").isEqualTo(401);
        writeAndUpload(api, "second");
      }
      loseDisk();
      recoverAgainAfterDamage(minio, key);
    }
  }

  /** The successor's tables are the ones to recover, and a data object that cannot be read must not pass. */
  private void recoverAgainAfterDamage(MinioServer minio, String key) throws Exception {
    List<Path> data = objects().keySet().stream().filter(file -> file.toString().contains("/tables/"))
        .map(Path::getParent).filter(object -> object.toString().matches(".*\\.(pack|delta)")).distinct()
        .toList();
    assertThat(data).isNotEmpty();
    Path aside = Files.createDirectories(temporary.resolve("aside"));
    for (Path object : data) {
      Files.move(object, aside.resolve(Integer.toString(data.indexOf(object))));
    }
    pika.assertFails("the recovery is incomplete", up(minio, "--recover", key));
    assertThat(pika.succeed("up").err()).contains("the recovery did not finish");
    for (Path object : data) {
      Files.move(aside.resolve(Integer.toString(data.indexOf(object))), object);
    }
    pika.succeed("up", "--recover");
    try (RespConnection acme = connect("acme")) {
      assertThat(acme.call("LPOP", "generation")).isEqualTo(RespValue.bulk("second"));
      dataset.verify(acme);
    }
  }

  private MinioServer startMinio() {
    assumeTrue(MinioServer.program().isPresent(), "minio is not installed");
    MinioServer minio = MinioServer.start(temporary.resolve("minio"));
    minio.createBucket("tables");
    return minio;
  }

  private String[] up(MinioServer minio, String... more) {
    return Stream.concat(Stream.of("up", "--standalone", "--base-port=" + port, "--object-store=" + STORE,
        "--s3-endpoint=" + minio.endpoint()), Stream.of(more)).toArray(String[]::new);
  }

  private void writeAndUpload(AdminApi api, String generation) throws IOException {
    try (RespConnection client = connect("acme")) {
      if (client.call("DBSIZE").number() == 0) {
        dataset.write(client);
      }
      assertThat(client.call("RPUSH", "generation", generation).number()).isOne();
    }
    api.post("/tables/acme%2Fdb0/suspend?wait=10", Map.of()).good();
    awaitMetric(new Ports(port).admin(0), "", "pika_wal_member_retained_bytes", bytes -> bytes == 0);
  }

  /** A change of an account is uploaded promptly, with everything before it. */
  private void awaitMetadataBackup(AdminApi api) throws IOException {
    double before = System.currentTimeMillis() / 1000.0;
    api.put("/accounts/ann", Map.of("role", "operator")).good();
    awaitMetric(new Ports(port).managerRest(), adminToken(), "pika_metadata_backup_timestamp_seconds",
        seconds -> seconds > before);
  }

  private static void awaitMetric(int port, String token, String name, DoublePredicate wanted) {
    Probe probe = new Probe();
    Probe.Target page = new Probe.Target(URI.create("http://127.0.0.1:" + port + "/metrics"),
        token.isEmpty() ? null : token);
    Awaitility.await(name).atMost(ServerlessCluster.TIMEOUT)
        .until(() -> probe.get(page).stream().flatMap(answer -> answer.body().lines())
            .filter(line -> line.startsWith(name))
            .anyMatch(line -> wanted.test(Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))));
  }

  /** The files of the bucket, with the times of their last changes. */
  private Map<Path, Long> objects() throws IOException {
    Map<Path, Long> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(temporary.resolve("minio/data/tables"))) {
      all.filter(Files::isRegularFile).forEach(file -> files.put(file, file.toFile().lastModified()));
    }
    return files;
  }

  private void loseDisk() throws IOException {
    kill();
    LocalFiles.deleteTree(pika.dir());
  }

  private void kill() throws IOException {
    if (Files.isDirectory(pika.dir().resolve("run"))) {
      for (ProcessHandle process : pika.processes()) {
        process.destroyForcibly();
        ServerlessCluster.await("the server has ended", () -> !LocalProcess.isRunning(process));
      }
    }
  }

  private Probe.Answer ready() throws InterruptedException {
    return new Probe()
        .get(new Probe.Target(URI.create("http://127.0.0.1:" + new Ports(port).admin(0) + "/ready"), TOKEN))
        .orElseThrow();
  }

  private String adminToken() throws IOException {
    return Files.readString(new ClusterDir(pika.dir()).adminToken()).strip();
  }

  private AdminApi api(String token) {
    return new AdminApi(URI.create("http://127.0.0.1:" + new Ports(port).managerRest()), token);
  }

  private static void createTenant(AdminApi api, String name) {
    api.post("/tenants", Map.of("name", name, "password", PASSWORD)).good();
  }

  private RespConnection connect(String tenant) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", port, ServerlessCluster.TIMEOUT);
    assertThat(client.call("AUTH", tenant, PASSWORD)).isEqualTo(RespValue.OK);
    return client;
  }
}
