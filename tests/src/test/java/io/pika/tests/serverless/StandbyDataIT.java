package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * A promoted standby has every key that it claims, whatever the primary has deleted from the bucket. The tables have a retention of one
 * second. Another seed: {@code -Dpika.standby.seed=7}.
 */
class StandbyDataIT {
  private static final long SEED = Long.getLong("pika.standby.seed", 1);
  private static final int KEYS = 2000;
  private static final int STEPS = 24;
  private static final int LONGER_THAN_RETENTION_MS = 2500;

  /** A table's contents after one write, which was acknowledged before the time. */
  private record Version(Instant acknowledged, Map<String, String> contents) {}

  private final Random random = new Random(SEED);
  private final SortedMap<String, List<Version>> tables = new TreeMap<>();
  private final List<AutoCloseable> started = new ArrayList<>();
  private ServerlessCluster primary;
  private ServerlessCluster standby;
  private RegionPair regions;
  private int nextTable;

  @BeforeEach
  void start() {
    primary = startCluster();
    primary.createTenant("acme", "shared");
    startStandby();
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : started.reversed()) {
      each.close();
    }
  }

  @Test
  void aQuietTableOutlivesTheDeltasOfThePrimaryAndCanBeRecoveredUnderAnotherName() throws IOException {
    String quiet = create();
    write(quiet, KEYS);
    regions.awaitCopied();
    foldWithoutReplicatingThePacks(quiet);

    regions.fence();
    assertThat(regions.promote(false).good().get("lossless").asBoolean()).isTrue();
    assertThat(read(standby, quiet)).isEqualTo(newest(quiet));

    Map<String, Object> recovery = Map.of("tables", List.of(quiet), "as", "again");
    assertThat(standby.api().post("/recovery?wait=15", recovery).good().at("/tables/0/status").asString())
        .as("the status without the packs").isEqualTo("failed");
    regions.hold(_ -> false);
    await("the table is recovered", () -> standby.api().post("/recovery?wait=15", recovery).body()
        .at("/tables/0/table").asString("").equals("acme/again"));
    assertThat(read(standby, "acme/again")).isEqualTo(newest(quiet));
  }

  @Test
  void theTablesThatAnEarlierReleaseLeftAreNamedWhileUnreadableAndHeal() throws Exception {
    String damaged = create();
    String endangered = create();
    write(damaged, KEYS);
    write(endangered, KEYS);
    regions.awaitCopied();
    standby.killAll();
    // Release 0.3.0 leaves the same tables and objects, but makes no copies.
    filesBelow(standby.objectDirectory().toFile()).filter(file -> file.getPath().contains("/copies/"))
        .toList()
        .forEach(file -> assertThat(file.delete()).isTrue());
    foldWithoutReplicatingThePacks(damaged);
    standby.startAll();

    regions.awaitStatus(status -> status.at("/unreadable/0/table").asString("").equals(damaged)
        && status.get("tablesBehind").asInt() == 1);
    foldWithoutReplicatingThePacks(endangered);
    primary.api().post("/standby/fence", Map.of()).good();
    AdminApi.Answer refusal = regions.promote(false);
    assertThat(refusal.status()).isEqualTo(409);
    assertThat(refusal.body().get("message").asString()).contains(damaged).doesNotContain(endangered);
    assertThat(regions.status().has("completeUntil")).isFalse();
    assertThat(metrics(standby)).contains("pika_standby_tables_unreadable 1");
    try (RespConnection client = connect(standby, damaged)) {
      assertThat(client.call("GET", "key:0").text()).contains("cannot be read");
    }
    assertThat(standby.api().post("/recovery", Map.of()).body().get("code").asString())
        .isEqualTo("wrong_region_role");
    assertThat(read(standby, endangered)).isEqualTo(newest(endangered));

    regions.hold(_ -> false);
    regions.fence();
    assertThat(regions.promote(false).good().get("tablesUnreadable").asInt()).isZero();
    assertThat(read(standby, damaged)).isEqualTo(newest(damaged));
  }

  /** The promoted standby becomes the primary of another one, which must not depend on the first one's copies either. */
  @Test
  void afterRandomStepsAPromotionWithLossAndOneWithoutHaveEveryKeyThatTheyClaim() throws IOException {
    for (int i = 0; i < 3; i++) {
      write(create(), KEYS);
    }
    regions.awaitCopied();
    runRandomSteps();
    regions.close();
    Instant claimed = Instant.parse(regions.promote(true).good().get("completeUntil").asString());
    primary.killAll();
    for (String table : List.copyOf(tables.keySet())) {
      continueFromTheStandby(table, claimed);
    }

    primary = standby;
    startStandby();
    runRandomSteps();
    regions.hold(_ -> false);
    regions.fence();
    assertThat(regions.promote(false).good().get("lossless").asBoolean()).isTrue();
    for (String table : tables.keySet()) {
      assertThat(read(standby, table)).as("%s, seed %d", table, SEED).isEqualTo(newest(table));
    }
  }

  private void continueFromTheStandby(String table, Instant claimed) throws IOException {
    List<Version> versions = requireNonNull(tables.remove(table));
    int required = (int) versions.stream().filter(version -> version.acknowledged().isBefore(claimed))
        .count();
    if (required > 0 || standby.api().get(TestCluster.path(table)).isGood()) {
      Map<String, String> found = read(standby, table);
      boolean isRecent = versions.subList(Math.max(0, required - 1), versions.size()).stream()
          .anyMatch(version -> version.contents().equals(found));
      assertThat(isRecent).as("%s has all writes before %s, seed %d", table, claimed, SEED).isTrue();
      tables.put(table, new ArrayList<>(List.of(new Version(Instant.EPOCH, found))));
    }
  }

  /** A suspend folds the deltas, and merges the layers if most of their keys are overwritten. */
  private void runRandomSteps() throws IOException {
    for (int step = 0; step < STEPS; step++) {
      String table = List.copyOf(tables.keySet()).get(random.nextInt(tables.size()));
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> write(table, 1 + random.nextInt(KEYS));
        case 3, 4 -> {
          write(table, KEYS);
          suspend(table);
        }
        case 5 -> suspend(table);
        case 6, 7 -> Pause.millis(LONGER_THAN_RETENTION_MS);
        case 8 -> branch(table);
        case 9 -> {
          primary.dropTable(table);
          tables.remove(table);
          write(create(), KEYS);
        }
        default -> {
          String late = List.of(".pack", ".delta", ".manifest", ".ref", "nothing").get(random.nextInt(5));
          regions.hold(key -> key.endsWith(late));
        }
      }
    }
    for (String table : tables.keySet()) {
      suspend(table);
    }
    Pause.millis(2 * LONGER_THAN_RETENTION_MS);
  }

  private void foldWithoutReplicatingThePacks(String table) {
    regions.hold(key -> key.endsWith(".pack"));
    suspend(table);
    String directory = "/tables/" + primary.processes().table(table).get("id").asInt() + "-";
    File replica = standby.objectDirectory()
        .resolve(primary.api().get("/standby").good().get("clusterId").asString()).toFile();
    await("the deletes are replicated", () -> filesBelow(replica).map(File::getPath)
        .noneMatch(path -> path.contains(directory) && path.endsWith(".delta")));
  }

  private static Stream<File> filesBelow(File directory) {
    return Stream.ofNullable(directory.listFiles()).flatMap(Stream::of)
        .flatMap(file -> file.isDirectory() ? filesBelow(file) : Stream.of(file));
  }

  private String create() {
    String table = "acme/t" + nextTable++;
    primary.api().post("/tables?wait=15", Map.of("name", table, "serverless", true, "retention", "1s"))
        .good();
    tables.put(table, new ArrayList<>(List.of(new Version(Instant.now(), Map.of()))));
    return table;
  }

  private void branch(String source) {
    String table = "acme/t" + nextTable++;
    primary.awaitJob(primary.api().post(TestCluster.path(source) + "/branches", Map.of("name", table)));
    tables.put(table, new ArrayList<>(List.of(new Version(Instant.now(), newest(source)))));
  }

  private void suspend(String table) {
    primary.api().post(TestCluster.path(table) + "/suspend", Map.of()).good();
    primary.awaitState(table, "suspended");
  }

  /** One atomic write of 200 bytes for each key. */
  private void write(String table, int keys) throws IOException {
    Map<String, String> contents = new TreeMap<>(newest(table));
    List<String> command = new ArrayList<>(List.of("MSET"));
    for (int key = 0; key < keys; key++) {
      String value = Long.toHexString(random.nextLong() | Long.MIN_VALUE).repeat(12);
      contents.put("key:" + key, value);
      command.addAll(List.of("key:" + key, value));
    }
    try (RespConnection client = connect(primary, table)) {
      Replies.awaitSuccess(client, command.toArray(String[]::new));
    }
    requireNonNull(tables.get(table)).add(new Version(Instant.now(), contents));
  }

  private Map<String, String> newest(String table) {
    return requireNonNull(tables.get(table)).getLast().contents();
  }

  private static Map<String, String> read(ServerlessCluster cluster, String table) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (RespConnection client = connect(cluster, table)) {
      RespValue keys = client.call("KEYS", "*");
      assertThat(keys.isError()).as("KEYS of %s, seed %d: %s", table, SEED, keys).isFalse();
      for (RespValue key : keys.items()) {
        client.send("GET", key.text());
      }
      client.flush();
      for (RespValue key : keys.items()) {
        contents.put(key.text(), client.read().text());
      }
    }
    return contents;
  }

  private static RespConnection connect(ServerlessCluster cluster, String table) throws IOException {
    JsonNode database = cluster.processes().table(table).get("database");
    RespConnection client = RespConnection.open("127.0.0.1", cluster.gateway().clientPort(),
        ServerlessCluster.TIMEOUT);
    Replies.awaitSuccess(client, "AUTH", "acme", TestCluster.passwordOf("acme"));
    Replies.awaitSuccess(client, "SELECT", database.asString());
    return client;
  }

  private static String metrics(ServerlessCluster cluster) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest
        .newBuilder(
            URI.create("http://127.0.0.1:" + cluster.processes().manager().setting("port") + "/metrics"))
        .header("Authorization", "Bearer " + cluster.processes().adminToken()).build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  private ServerlessCluster startCluster() {
    ServerlessCluster cluster = RegionPair.prepare();
    started.add(cluster);
    return cluster.startAll();
  }

  private void startStandby() {
    standby = startCluster();
    regions = new RegionPair(primary, standby, SEED);
    started.add(regions);
  }
}
