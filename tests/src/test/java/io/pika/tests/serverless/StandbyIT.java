package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.assertj.core.data.Offset;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Two encrypted clusters, and a copy of the bucket that lags and reorders objects. */
class StandbyIT {
  private static final String PASSWORD = TestCluster.passwordOf("acme");

  private final ServerlessCluster primary = prepare();
  private final ServerlessCluster standby = prepare();
  private LaggingCopy copy;

  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(TestCluster.of(0).node("node-1", "gateway,wal,storage").node("compute-1", "compute")
            .nodeSetting("upload-interval", "300ms").nodeSetting("wake-timeout", "60s")
            .nodeSetting("request-timeout", "15s"))
        .withDedicatedCompute()
        .withEncryption();
    cluster.processes().manager().set("standby-interval", "1s");
    cluster.processes().manager().set("usage-interval", "1s");
    return cluster;
  }

  @BeforeEach
  void start() {
    primary.startAll();
    standby.startAll();
    copy = new LaggingCopy(primary.objectDirectory(), standby.objectDirectory());
    primary.createTenant("acme", "shared");
    String source = primary.api().post("/standby/enable", Map.of()).good().get("clusterId").asString();
    assertThat(primary.api().post("/standby/follow", Map.of("source", "other")).status()).isEqualTo(409);
    standby.api().post("/standby/follow", Map.of("source", source)).good();
  }

  @AfterEach
  void stop() {
    if (copy != null) {
      copy.close();
    }
    primary.close();
    standby.close();
  }

  @Test
  void theStandbyFollowsEveryChangeAndAFencedSwitchLosesNothing() throws IOException {
    try (RespConnection writer = login(primary, PASSWORD)) {
      SampleData sample = SampleData.write(writer, "first");
      call(writer, "SET count 0", "ACL SETUSER reader on >reader-secret ~* +get", "SET brief 1 PX 1500");
      primary.api().post("/tables", Map.of("name", "acme/dropped", "serverless", true)).good();
      primary.api().post("/tables", Map.of("name", "acme/draft", "serverless", true)).good();
      awaitCopied();
      try (RespConnection reader = login(standby, PASSWORD)) {
        sample.assertIntact(reader);
        for (String write : new String[]{"SET count 1", "FLUSHALL",
            "EVAL return(redis.call('incr','count')) 0"}) {
          assertThat(reader.call(write.split(" ")).text()).contains("READONLY");
        }
        assertThat(call(reader, "ACL USERS").toString()).contains("reader");
        readsNeverGoBackWhileTheCounterGrows(writer, reader);

        primary.dropTable("acme/dropped");
        primary.awaitJob(
            primary.api().post(TestCluster.path("acme/draft") + "/rename", Map.of("name", "acme/renamed")));
        call(writer, "SELECT 3", "SET swapped 3", "SWAPDB 0 3", "SELECT 0", "ACL DELUSER reader");
        awaitCopied();
        assertThat(standby.api().get(TestCluster.path("acme/dropped")).body().path("state").asString(""))
            .isNotEqualTo("ready");
        assertThat(standby.processes().table("acme/renamed").get("database"))
            .isEqualTo(primary.processes().table("acme/renamed").get("database"));
        assertThat(call(reader, "GET swapped")).isEqualTo(RespValue.bulk("3"));
        assertThat(call(reader, "ACL USERS").toString()).doesNotContain("reader");

        assertThat(promote(false).body().get("code").asString()).isEqualTo("writes_may_be_lost");
        call(writer, "SET last word");
        primary.api().post("/standby/fence", Map.of()).good();
        await("the standby has every write", () -> status().get("lossless").asBoolean());
        assertThat(writer.call("SET", "too", "late").text()).startsWith("READONLY");
        assertThat(promote(false).good().get("lossless").asBoolean()).isTrue();
        assertThat(Replies.awaitSuccess(reader, "APPEND", "last", "s").number()).isEqualTo(5);
        call(reader, "SELECT 3");
        sample.assertIntact(reader);
      }
    }
    JsonNode usage = primary.api().get("/usage?tenant=acme").good().get("total");
    assertThat(usage.get("storeWrites").asLong()).isGreaterThan(30);
    assertThat(usage.get("storeCost").asDouble()).isCloseTo(
        (5 * usage.get("storeWrites").asLong() + 0.4 * usage.get("storeReads").asLong()) / 1e6,
        Offset.offset(1e-8));
  }

  /** Enough uploads for a fold. Whatever time the standby claims, it has the writes before it. */
  private void readsNeverGoBackWhileTheCounterGrows(RespConnection writer, RespConnection reader)
      throws IOException {
    NavigableMap<Instant, Long> acknowledged = new TreeMap<>(Map.of(Instant.EPOCH, 0L));
    Set<Long> seen = new TreeSet<>();
    long newest = 0;
    while (seen.size() < 5 || acknowledged.size() < 150) {
      long written = call(writer, "INCR count").number();
      acknowledged.put(Instant.now().plusMillis(1), written);
      Instant claimed = Instant.parse(status().get("completeUntil").asString());
      long read = Long.parseLong(call(reader, "GET count").text());
      assertThat(read).isBetween(Math.max(newest, acknowledged.lowerEntry(claimed).getValue()), written);
      newest = read;
      seen.add(read);
      assertThat(written).as("the standby advances under a steady load").isLessThan(1500);
      Pause.millis(80);
    }
  }

  @Test
  void afterALossTheStandbyHasAPrefixOfTheWritesAndReportsAFormerPrimaryThatStillRuns() throws IOException {
    try (RespConnection writer = login(primary, PASSWORD)) {
      call(writer, "RPUSH log 1");
      awaitCopied();
      standby.processes().manager().kill();
      standby.processes().manager().start();
      primary.api().put("/tenants/acme/password", Map.of("password", "a-new-tenant-secret")).good();
      awaitCopied();
    }
    try (RespConnection writer = login(primary, "a-new-tenant-secret");
        RespConnection reader = login(standby, "a-new-tenant-secret")) {
      // Manifests and checkpoints arrive, but not the data that they name.
      copy.hold(key -> key.endsWith(".delta"));
      call(writer, "RPUSH log 2");
      Instant lost = Instant.now();
      await("the table is behind", () -> status().at("/behind/0/table").asString("").equals("acme/db0"));
      assertThat(call(reader, "LLEN log").number()).isEqualTo(1);

      JsonNode promoted = promote(true).good();
      assertThat(Instant.parse(promoted.get("completeUntil").asString())).isBefore(lost);
      assertThat(Replies.awaitSuccess(reader, "RPUSH", "log", "3").number()).isEqualTo(2);
      copy.hold(_ -> false);
      await("the alert",
          () -> standby.api().get("/alerts").good().toString().contains("former-primary-running"));
      standby.api().post(TestCluster.path("acme/db0") + "/suspend", Map.of()).good();
      assertThat(call(reader, "LRANGE log 0 -1").items()).containsExactly(RespValue.bulk("1"),
          RespValue.bulk("3"));
    }
  }

  private AdminApi.Answer promote(boolean acceptLoss) {
    return Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .until(() -> standby.api().post("/standby/promote", Map.of("acceptLoss", acceptLoss)),
            answer -> answer.status() != 503);
  }

  private JsonNode status() {
    return standby.api().get("/standby").good();
  }

  private void awaitCopied() {
    Instant now = Instant.now();
    Awaitility.await().atMost(ServerlessCluster.TIMEOUT).until(() -> standby.api().get("/standby").body(),
        status -> status.has("completeUntil")
            && Instant.parse(status.get("completeUntil").asString()).isAfter(now));
  }

  private static RespConnection login(ServerlessCluster cluster, String password) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", cluster.gateway().clientPort(),
        ServerlessCluster.TIMEOUT);
    Replies.awaitSuccess(client, "AUTH", "acme", password);
    return client;
  }

  /** Returns the last reply. */
  private static RespValue call(RespConnection client, String... commands) throws IOException {
    RespValue reply = RespValue.OK;
    for (String command : commands) {
      reply = client.call(command.split(" "));
      assertThat(reply.isError()).as("%s: %s", command, reply).isFalse();
    }
    return reply;
  }
}
