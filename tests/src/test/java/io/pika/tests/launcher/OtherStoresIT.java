package io.pika.tests.launcher;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Ports;
import io.pika.cli.local.Probe;
import io.pika.core.process.LocalFiles;
import io.pika.core.process.LocalProcess;
import io.pika.testkit.dataset.MixedDataset;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.s3.OtherS3Server;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A standalone server on real SeaweedFS and Garage, with the settings that {@code object-store check} gives. */
final class OtherStoresIT {
  private static final String PASSWORD = "a-password-for-the-test";
  private static final String STORE = "s3://" + OtherS3Server.BUCKET + "/pika";
  private static final String TABLE = "/tables/acme%2Fdb0";

  private final Path temporary;
  private final Ports ports = new Ports(Launcher.freeBase(17_120));
  private final MixedDataset dataset = new MixedDataset(1);
  private final Launcher pika;

  OtherStoresIT(@TempDir Path temporary) {
    this.temporary = temporary;
    this.pika = Launcher.ofCheckout(temporary, OtherS3Server.environment(temporary))
        .with(Launcher.SHORT_LIVED);
  }

  @AfterEach
  void kill() throws IOException {
    if (Files.isDirectory(pika.dir().resolve("run"))) {
      for (ProcessHandle process : pika.processes()) {
        process.destroyForcibly();
        await("the server has ended", () -> !LocalProcess.isRunning(process));
      }
    }
  }

  @Test
  void seaweedFsNeedsNoSpecialSetting() throws Exception {
    assumeTrue(OtherS3Server.program("weed").isPresent(), "SeaweedFS is not installed");
    try (OtherS3Server store = OtherS3Server.seaweedFs(temporary.resolve("store"))) {
      JsonNode report = check(store);
      assertThat(report.get("suits").asString()).isEqualTo("cluster");
      assertThat(report.get("checks").findValuesAsString("result")).containsOnly("ok");
      writeAndRecover(store, report);
    }
  }

  @Test
  void garageServesOneServerIfTheOperatorOptsIn() throws Exception {
    assumeTrue(OtherS3Server.program("garage").isPresent(), "Garage is not installed");
    try (OtherS3Server store = OtherS3Server.garage(temporary.resolve("store"))) {
      pika.assertFails("cannot be used", "object-store", "check", "s3://absent",
          "--s3-endpoint=" + store.endpoint());
      pika.assertFails("s3-single-writer", "up", "--standalone", "--base-port=" + ports.base(),
          "--object-store=" + STORE,
          "--s3-endpoint=" + store.endpoint());
      JsonNode report = check(store);
      assertThat(report.get("suits").asString()).isEqualTo("standalone");
      writeAndRecover(store, report);
      pika.assertFails("only a standalone server", "up", "--serverless");
      connect("acme").close();
    }
  }

  private JsonNode check(OtherS3Server store) throws Exception {
    String report = pika
        .succeed("object-store", "check", STORE, "--s3-endpoint=" + store.endpoint(), "-o", "json").out();
    assertThat(store.keys()).isEmpty();
    return JsonMapper.shared().readTree(report);
  }

  private void writeAndRecover(OtherS3Server store, JsonNode report) throws Exception {
    writeSettings(report);
    pika.succeed("up", "--standalone");
    Path key = Files.copy(pika.dir().resolve("master.key"), temporary.resolve("kept.key"));
    try (AdminApi api = new AdminApi(URI.create("http://127.0.0.1:" + ports.managerRest()),
        Files.readString(new ClusterDir(pika.dir()).adminToken()).strip())) {
      api.post("/tenants", Map.of("name", "acme", "password", PASSWORD)).good();
      write(api, "first");
      await("a fold archives a manifest", () -> count(store, "/history/") > 0);
      pika.succeed("table", "branch", "acme/db0", "acme/copy");
      pika.succeed("backup", "create", "acme/db0");
      write(api, "second");
      api.put(TABLE + "/retention", Map.of("retention", "2s")).good();
      await("the history expires", () -> count(store, "/history/") == 0);
      await("both tables and the metadata can be recovered", () -> count(store, "/manager/metadata/") > 1
          && store.keys().stream().filter(name -> name.contains("/tables/") && name.contains("/descriptors/"))
              .map(name -> name.replaceFirst("descriptors/.*", "")).distinct().count() == 2);
    }
    kill();
    LocalFiles.deleteTree(pika.dir());

    writeSettings(report);
    pika.succeed("up", "--standalone", "--recover", "--master-key-file=" + key);
    for (String table : List.of("acme", "acme/copy")) {
      try (RespConnection client = connect(table)) {
        assertThat(client.call("LPOP", "generation")).isEqualTo(RespValue.bulk("first"));
        assertThat(client.call("DEL", "generation").number()).isEqualTo(table.equals("acme") ? 1 : 0);
        dataset.verify(client);
      }
    }
  }

  private void writeSettings(JsonNode report) throws IOException {
    StringBuilder yaml = new StringBuilder("port: " + ports.base() + "\n");
    report.get("settings").forEachEntry((name, value) -> yaml.append(name + ": " + value + "\n"));
    Files.writeString(Files.createDirectories(pika.dir().resolve("etc")).resolve("standalone.yaml"), yaml);
  }

  /** Returns when the table is suspended and uploaded. */
  private void write(AdminApi api, String generation) throws IOException {
    try (RespConnection client = connect("acme")) {
      if (client.call("DBSIZE").number() == 0) {
        dataset.write(client);
      }
      assertThat(client.call("RPUSH", "generation", generation).number()).isPositive();
    }
    api.post(TABLE + "/suspend?wait=10", Map.of()).good();
    Probe probe = new Probe();
    Probe.Target metrics = new Probe.Target(URI.create("http://127.0.0.1:" + ports.admin(0) + "/metrics"),
        null);
    Awaitility.await("the WAL is trimmed").atMost(ServerlessCluster.TIMEOUT)
        .until(() -> probe.get(metrics).stream()
            .flatMap(answer -> answer.body().lines())
            .anyMatch(line -> line.matches("pika_wal_member_retained_bytes.* 0(\\.0)?")));
  }

  private static long count(OtherS3Server store, String part) {
    return store.keys().stream().filter(key -> key.contains(part)).count();
  }

  private RespConnection connect(String user) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", ports.base(), ServerlessCluster.TIMEOUT);
    assertThat(client.call("AUTH", user, PASSWORD)).isEqualTo(RespValue.OK);
    return client;
  }
}
