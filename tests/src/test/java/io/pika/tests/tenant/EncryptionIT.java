package io.pika.tests.tenant;

import static io.pika.testkit.process.ServerlessCluster.await;
import static io.pika.tests.tenant.MarkerSearch.filesWith;
import static io.pika.tests.tenant.TenantCluster.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** One bucket from no encryption, through key rotations and the loss of its cluster, to the deletion of a tenant. */
class EncryptionIT {
  private static final String FIRST_KEY = "A".repeat(43) + "=";
  private static final String SECOND_KEY = "Q".repeat(43) + "=";
  private static final String THIRD_KEY = "g".repeat(43) + "=";
  private static final String PLAIN = "marker_before_encryption";
  private static final String SECRET = "marker_under_encryption";
  /** Enough for a fold at the next suspend. */
  private static final int VALUE_REPEATS = 4000;
  private static final int WRONG_SETTINGS = 2;

  @TempDir static Path directory;
  @RegisterExtension static final TenantCluster ORIGINAL = new TenantCluster(() -> {
    ServerlessCluster cluster = prepare();
    // Its disk cache is searched for plaintext. The recovered cluster reads the directory in place.
    cluster.gateway().set("cache-directory-store", "always");
    return cluster;
  });
  @RegisterExtension static final TenantCluster RECOVERED = new TenantCluster(() -> {
    ServerlessCluster cluster = prepare();
    cluster.processes().manager().set("master-key-file", keyFile().toString());
    return cluster;
  });

  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(TestCluster.of(0).node("node-1", "data,gateway,wal,storage").node("compute-1", "compute")
            .nodeSetting("wake-timeout", "120s").nodeSetting("request-timeout", "60s"))
        .withDedicatedCompute();
    cluster.processes().manager().unset("master-key-file");
    cluster.gateway().set("object-store", bucket().toString());
    return cluster;
  }

  @Test
  void dataStaysSecretAndReadableUntilItsTenantIsDeleted() throws IOException {
    ServerlessCluster original = ORIGINAL.get();
    withoutAKeyTheSearchFindsTheMarker(original);
    enableEncryption(original);
    String backup = withAKeyTheSearchFindsNothing(original);
    rotateMasterKey(original);
    aManagerWithoutTheKeyRefusesToStart(original);

    ServerlessCluster recovered = RECOVERED.get();
    recoveryNeedsTheMasterKey(recovered);
    everythingIsReadable(recovered, backup);
    deletingATenantDestroysItsKeys(recovered);
  }

  private static void withoutAKeyTheSearchFindsTheMarker(ServerlessCluster cluster) throws IOException {
    ORIGINAL.createTenant("acme");
    cluster
        .awaitJob(cluster.api().post("/tables", Map.of("name", "acme/shop", "serverless", true, "slots", 2)));
    cluster.awaitJob(cluster.api().post("/tables", Map.of("name", "classic", "slots", 2)));
    assertThat(cluster.api().post("/tenants/acme/keys", Map.of()).body().path("code").asString())
        .isEqualTo("encryption_disabled");
    write(ORIGINAL.connect("acme/shop"), PLAIN);
    assertThat(filesWith(PLAIN, wal(cluster))).isNotEmpty();
    suspendAndFold(cluster);
    backUp(cluster, "acme%2Fshop");
    assertThat(filesWith(PLAIN, bucket())).anyMatch(file -> file.endsWith(".delta"))
        .anyMatch(file -> file.matches(".*/tables/.*pack"))
        .anyMatch(file -> file.matches("backups/.*pack")).anyMatch(file -> file.endsWith(".descriptor"));
  }

  private static void enableEncryption(ServerlessCluster cluster) throws IOException {
    Member manager = cluster.processes().manager();
    manager.kill();
    manager.set("master-key-file", Files.writeString(keyFile(), FIRST_KEY).toString());
    manager.start();
    await("encryption is on", () -> cluster.api().get("/encryption").body().path("enabled").asBoolean(false));
    cluster.awaitHealthyWal();
    cluster.awaitJob(cluster.api().post("/tables", Map.of("name", "empty", "serverless", true)));
  }

  /** Returns the id of an archiving backup of the classic table. */
  private static String withAKeyTheSearchFindsNothing(ServerlessCluster cluster) throws IOException {
    RespConnection client = ORIGINAL.connect("acme/shop");
    write(client, SECRET);
    assertThat(cluster.api().post("/tenants/acme/keys", Map.of()).good().findValuesAsString("current"))
        .containsExactly("false", "true");
    write(client, SECRET + "_rotated");
    assertThat(filesWith(SECRET, wal(cluster))).isEmpty();
    call(client, "WATCH hash");
    suspendAndFold(cluster);
    assertThat(call(client, "MULTI", "HLEN hash", "EXEC")).as("a suspend does not abort a WATCH")
        .isEqualTo(call(client, "MULTI", "HLEN hash", "EXEC"));
    cluster.awaitJob(cluster.api().post("/tables/acme%2Fshop/branches", Map.of("name", "acme/branch")));
    cluster.awaitJob(cluster.api().post("/backups/" + backUp(cluster, "acme%2Fshop") + "/restore",
        Map.of("name", "acme/restored")));
    try (RespConnection classic = cluster.connect("classic")) {
      write(classic, SECRET);
      cluster.api().put("/tables/classic/backup-policy", Map.of("archive", true)).good();
      await("the archive has started",
          () -> cluster.api().get("/tables/classic/backup-policy").good().has("lastBackupAt"));
      call(classic, "SET archived " + SECRET);
    }
    String archive = newestBackup(cluster, "classic");
    backUp(cluster, "classic"); // completes the previous archive
    assertThat(filesWith("", bucket())).anyMatch(file -> file.matches(".*/archive/.*delta"));
    assertThat(filesWith(SECRET, bucket())).isEmpty();
    assertThat(filesWith(SECRET, cluster.gateway().dir().resolve("storage"))).as("cached blocks and hot sets")
        .isEmpty();
    await("the descriptor is stored",
        () -> cluster.view("acme%2Frestored").get("descriptorCurrent").asBoolean());
    return archive;
  }

  private static void rotateMasterKey(ServerlessCluster cluster) throws IOException {
    String first = cluster.api().get("/encryption").good().get("masterKey").asString();
    assertThat(filesWith(first, bucket().resolve("keys"))).as("two keys of acme, one of default").hasSize(3);
    Files.writeString(keyFile(), SECOND_KEY);
    assertThat(cluster.api().post("/encryption/rotate", Map.of()).body().path("code").asString())
        .isEqualTo("invalid_master_key");
    assertThat(filesWith(useMasterKeys(cluster, SECOND_KEY, FIRST_KEY), bucket().resolve("keys"))).hasSize(3);
    assertThat(filesWith(first, bucket())).isEmpty();
  }

  private static void aManagerWithoutTheKeyRefusesToStart(ServerlessCluster cluster) throws IOException {
    Member manager = cluster.processes().manager();
    manager.terminate();
    cluster.killAll();
    byte[] metadata = Files.readAllBytes(manager.dir().resolve("journal"));
    Files.writeString(keyFile(), THIRD_KEY);
    for (String error : List.of("wrong master key", "missing master key")) {
      manager.launch();
      assertThat(manager.process().awaitExit(ServerlessCluster.TIMEOUT)).isEqualTo(WRONG_SETTINGS);
      assertThat(manager.process().log()).contains(error).doesNotContain(FIRST_KEY, SECOND_KEY, THIRD_KEY);
      manager.unset("master-key-file");
    }
    assertThat(manager.dir().resolve("journal")).hasBinaryContent(metadata);
  }

  private static void recoveryNeedsTheMasterKey(ServerlessCluster cluster) throws IOException {
    await("the bucket can be listed", () -> cluster.api().get("/recovery").isGood());
    assertThat(cluster.api().post("/recovery", Map.of()).good().findValuesAsString("error")).hasSize(4)
        .allMatch(error -> error.contains("wrong master key"));
    assertThat(cluster.api().post("/recovery", Map.of("tables", List.of("acme/shop"))).body().toString())
        .contains("wrong master key");
    assertThat(cluster.api().get("/tables").good().findValuesAsString("name")).isSubsetOf("default");

    useMasterKeys(cluster, THIRD_KEY, SECOND_KEY);
    List<JsonNode> jobs = cluster.api().post("/recovery", Map.of()).good().findValues("job");
    assertThat(jobs).hasSize(4);
    jobs.forEach(job -> cluster.awaitJob(new AdminApi.Answer(200, job)));
  }

  private static void everythingIsReadable(ServerlessCluster cluster, String backup) throws IOException {
    String end = cluster.api().get("/backups/" + backup).good().at("/archivedUntil").asString();
    cluster.awaitJob(
        cluster.api().post("/backups/" + backup + "/restore", Map.of("name", "classic", "at", end)));
    try (RespConnection classic = cluster.connect("classic")) {
      assertHas(classic, SECRET);
      assertThat(call(classic, "GET archived").text()).isEqualTo(SECRET);
    }
    useMasterKeys(cluster, THIRD_KEY, SECOND_KEY);
    useMasterKeys(cluster, THIRD_KEY);
    for (String table : List.of("acme/shop", "acme/branch", "acme/restored")) {
      RespConnection client = RECOVERED.connect(table);
      for (String marker : List.of(PLAIN, SECRET, SECRET + "_rotated")) {
        assertHas(client, marker);
      }
      call(client, "SET new " + SECRET);
    }
    assertThat(filesWith(SECRET, wal(cluster))).isEmpty();
    assertThat(filesWith(SECRET, bucket())).isEmpty();
  }

  /** The lost cluster's objects stand for any copy that the deletion cannot reach. */
  private static void deletingATenantDestroysItsKeys(ServerlessCluster cluster) throws IOException {
    assertThat(filesWith("acme", bucket().resolve("keys"))).as("two adopted keys and a new one").hasSize(3);
    cluster.api().delete("/tenants/acme?force=true").good();
    await("the tenant is deleted", () -> cluster.api().get("/tenants/acme").status() == 404);
    assertThat(filesWith("acme", bucket().resolve("keys"))).isEmpty();
    assertThat(cluster.api().get("/encryption").good().get("keyrings").asInt()).isOne();
    await("the lost cluster's tables are unreadable",
        () -> cluster.api().get("/recovery").good().findValuesAsString("error").stream()
            .filter(error -> error.contains("key was destroyed")).count() == 3);
  }

  private static void write(RespConnection client, String marker) throws IOException {
    call(client, "SET " + marker + " " + marker.repeat(VALUE_REPEATS), "HSET hash " + marker + " " + marker);
    String library = "#!lua name=%1$s\nredis.register_function('%1$s', function() return 1 end)"
        .formatted(marker);
    assertThat(client.call("FUNCTION", "LOAD", library).text()).isEqualTo(marker);
  }

  private static void assertHas(RespConnection client, String marker) throws IOException {
    assertThat(call(client, "GET " + marker).text()).isEqualTo(marker.repeat(VALUE_REPEATS));
    assertThat(call(client, "HGET hash " + marker).text()).isEqualTo(marker);
    assertThat(call(client, "FCALL " + marker + " 0").number()).isOne();
  }

  private static void suspendAndFold(ServerlessCluster cluster) throws IOException {
    List<String> before = filesWith("", bucket());
    cluster.suspendAndTrim("acme%2Fshop");
    Awaitility.await("a new pack").atMost(ServerlessCluster.TIMEOUT)
        .until(() -> filesWith("", bucket()).stream()
            .anyMatch(file -> file.endsWith(".pack") && !before.contains(file)));
  }

  private static String backUp(ServerlessCluster cluster, String table) {
    cluster.awaitJob(cluster.api().post("/tables/" + table + "/backups", Map.of()));
    return newestBackup(cluster, table);
  }

  private static String newestBackup(ServerlessCluster cluster, String table) {
    return cluster.api().get("/backups?table=" + table).good().at("/backups/0/id").asString();
  }

  /** Returns the first key's fingerprint. */
  private static String useMasterKeys(ServerlessCluster cluster, String... keys) throws IOException {
    Files.write(keyFile(), List.of(keys));
    String fingerprint = cluster.api().post("/encryption/rotate", Map.of()).good().get("masterKey")
        .asString();
    await("no keyring is pending", () -> cluster.api().get("/encryption").good().get("pending").asInt() == 0);
    return fingerprint;
  }

  private static Path keyFile() {
    return directory.resolve("master.key");
  }

  private static Path bucket() {
    return directory.resolve("bucket");
  }

  private static Path wal(ServerlessCluster cluster) {
    return cluster.gateway().dir().resolve("wal");
  }
}
