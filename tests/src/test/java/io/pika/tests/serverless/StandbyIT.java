package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Two encrypted clusters, and a copy of the bucket that lags and reorders objects. */
class StandbyIT {
  private static final String PASSWORD = TestCluster.passwordOf("acme");

  private final ServerlessCluster primary = RegionPair.prepare();
  private final ServerlessCluster standby = RegionPair.prepare();
  private RegionPair regions;

  @BeforeEach
  void start() {
    primary.startAll();
    standby.startAll();
    primary.createTenant("acme", "shared");
    regions = new RegionPair(primary, standby, 66);
    assertThat(primary.api().post("/standby/follow", Map.of("source", "other")).status()).isEqualTo(409);
  }

  @AfterEach
  void stop() {
    if (regions != null) {
      regions.close();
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
      regions.awaitCopied();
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
        regions.awaitCopied();
        assertThat(standby.api().get(TestCluster.path("acme/dropped")).body().path("state").asString(""))
            .isNotEqualTo("ready");
        assertThat(standby.processes().table("acme/renamed").get("database"))
            .isEqualTo(primary.processes().table("acme/renamed").get("database"));
        assertThat(call(reader, "GET swapped")).isEqualTo(RespValue.bulk("3"));
        assertThat(call(reader, "ACL USERS").toString()).doesNotContain("reader");

        assertThat(regions.promote(false).body().get("code").asString()).isEqualTo("writes_may_be_lost");
        call(writer, "SET last word");
        primary.api().post("/standby/fence", Map.of()).good();
        await("the standby has every write", () -> regions.status().get("lossless").asBoolean());
        assertThat(writer.call("SET", "too", "late").text()).startsWith("READONLY");
        assertThat(regions.promote(false).good().get("lossless").asBoolean()).isTrue();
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
      Instant claimed = Instant.parse(regions.status().get("completeUntil").asString());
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
      regions.awaitCopied();
      standby.processes().manager().kill();
      standby.processes().manager().start();
      primary.api().put("/tenants/acme/password", Map.of("password", "a-new-tenant-secret")).good();
      regions.awaitCopied();
    }
    try (RespConnection writer = login(primary, "a-new-tenant-secret");
        RespConnection reader = login(standby, "a-new-tenant-secret")) {
      // Manifests and checkpoints arrive, but not the data that they name.
      regions.hold(key -> key.endsWith(".delta"));
      call(writer, "RPUSH log 2");
      Instant lost = Instant.now();
      await("the table is behind",
          () -> regions.status().at("/behind/0/table").asString("").equals("acme/db0"));
      assertThat(call(reader, "LLEN log").number()).isEqualTo(1);

      JsonNode promoted = regions.promote(true).good();
      assertThat(Instant.parse(promoted.get("completeUntil").asString())).isBefore(lost);
      assertThat(Replies.awaitSuccess(reader, "RPUSH", "log", "3").number()).isEqualTo(2);
      regions.hold(_ -> false);
      await("the alert",
          () -> standby.api().get("/alerts").good().toString().contains("former-primary-running"));
      standby.api().post(TestCluster.path("acme/db0") + "/suspend", Map.of()).good();
      assertThat(call(reader, "LRANGE log 0 -1").items()).containsExactly(RespValue.bulk("1"),
          RespValue.bulk("3"));
    }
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
