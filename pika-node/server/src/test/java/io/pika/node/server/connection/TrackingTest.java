package io.pika.node.server.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.server.PushClient;
import io.pika.node.server.ServedCluster;
import io.pika.node.server.ServedNode;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CLIENT TRACKING at the leader (node 1) and at another node, with writes through a third one. */
@Timeout(120)
class TrackingTest {
  private static ServedCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = new ServedCluster(directory, 3);
    cluster.finalizeUpgrade();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @AfterEach
  void clear() throws IOException {
    cluster.connect(1).call("FLUSHDB");
    cluster.disconnect();
  }

  private static PushClient client(int node, String... commands) throws IOException {
    return new PushClient(cluster.connect(node), commands);
  }

  @Test
  void repliesAreThoseOfRedis(@TempDir Path directory) throws IOException {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    RespConnection ours = cluster.connect(2);
    try (RedisServer redis = RedisServer.start(directory); RespConnection theirs = redis.connect()) {
      for (String options : List.of("maybe", "on foo", "on prefix", "on prefix a", "on redirect x",
          "on redirect 99999", "on optin optout",
          "on bcast optin", "on", "on bcast", "on optin noloop", "on optout", "off", "on optout", "off",
          "on bcast prefix a prefix ab",
          "on bcast prefix b prefix a", "on bcast prefix ab", "on bcast prefix c", "on bcast", "on", "off")) {
        for (String line : List.of("CLIENT TRACKING " + options, "CLIENT CACHING yes", "CLIENT CACHING no",
            "CLIENT CACHING x",
            "CLIENT TRACKINGINFO", "PING", "CLIENT TRACKINGINFO", "CLIENT GETREDIR")) {
          assertThat(ours.call(line.split(" "))).as("%s: %s", options, line)
              .isEqualTo(theirs.call(line.split(" ")));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void everyKindOfChangeInvalidatesOnce(int node) throws IOException {
    PushClient writer = client(3);
    PushClient reader = client(node, "CLIENT TRACKING on");
    for (String write : List.of("SET k 1", "SET k 2", "INCR k", "EXPIRE k 999", "RENAME k {k}2", "HSET k f 1",
        "HSET k f 2", "DEL k",
        "RPUSH k a", "LSET k 0 b", "BLPOP k 0", "ZADD k 1 m", "ZINCRBY k 1 m",
        "EVAL redis.call('del','k') 1 k", "XADD k * f v")) {
      reader.run("EXISTS k");
      writer.run(write);
      assertThat(reader.invalidatedBefore("k")).as(write).isEmpty();
    }
    reader.run("MGET absent end", "EVAL return(redis.call('get','s')) 1 s");
    client(3, "SELECT shop", "SET absent 1");
    writer.run("DEL k", "DEL absent", "SET s 1", "SET end 1");
    assertThat(reader.invalidatedBefore("end")).containsExactly("s");
    writer.run("FLUSHDB");
    assertThat(reader.invalidatedBefore(PushClient.FLUSH)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void expiryInvalidates(int node) throws IOException {
    PushClient reader = client(node, "CLIENT TRACKING on");
    client(3, "SET k 1 PX 200");
    while (!reader.run("GET k").isNull()) {
      assertThat(reader.invalidatedBefore("k")).isEmpty();
    }
    client(3, "HSET h f 1 g 2", "HPEXPIRE h 200 FIELDS 1 f");
    while (!reader.run("HGET h f").isNull()) {
      assertThat(reader.invalidatedBefore("h")).isSubsetOf("k");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void modesSelectTheKeys(int node) throws IOException {
    PushClient broadcast = client(node, "CLIENT TRACKING on BCAST PREFIX b PREFIX e");
    PushClient in = client(node, "CLIENT TRACKING on OPTIN", "CLIENT CACHING yes", "GET a", "GET b1",
        "CLIENT CACHING yes", "MULTI",
        "GET {end}c", "GET end", "EXEC", "GET d");
    PushClient out = client(node, "CLIENT TRACKING on OPTOUT", "CLIENT CACHING no", "GET a", "MGET d end");
    client(3, "SET a 1", "SET b1 1", "SET {end}c 1", "SET d 1", "SET end 1");
    assertThat(broadcast.invalidatedBefore("end")).containsExactly("b1");
    assertThat(in.invalidatedBefore("end")).containsExactly("a", "{end}c");
    assertThat(out.invalidatedBefore("end")).containsExactly("d");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void noloopHidesOwnWritesAndNoOthers(int node) throws IOException {
    PushClient writer = client(3);
    PushClient own = client(node, "CLIENT TRACKING on BCAST NOLOOP");
    for (String write : List.of("SET k 1", "SET k 1 NX", "SETNX k 1", "SETEX k 999 1", "MSET k 1 k 1 j 1",
        "GETSET k 1", "INCRBY k 0",
        "DECRBY k 0", "HSET k f 1", "HINCRBY k f 0", "RPUSH k a", "SADD k a", "ZADD k 1 a", "DEL k",
        "SET k 1 PXAT 1 XX")) {
      own.run("DEL k", write, write);
      writer.run("SET end 1");
      assertThat(own.invalidatedBefore("end")).as(write).isEmpty();
      writer.run("SET k 2", "SET end 1");
      assertThat(own.invalidatedBefore("end")).as(write).containsExactly("k");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anOwnWriteInvalidatesBeforeTheNextReply(int node) throws IOException {
    RespConnection own = client(node, "CLIENT TRACKING on", "GET k").connection;
    assertThat(own.call("SET", "k", "1")).isEqualTo(RespValue.OK);
    assertThat(own.call("PING")).hasToString(">[\"invalidate\", *[\"k\"]]");
  }

  /** An invalidation that is lost, or overtakes its read, leaves the reader waiting with an old value. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aCacheThatRacesAWriterEndsWithTheLastValue(int node) throws Exception {
    PushClient writer = client(3, "SET n 0");
    RespConnection reader = client(node, "CLIENT TRACKING on").connection;
    FutureTask<RespValue> writes = new FutureTask<>(
        () -> writer.run(Collections.nCopies(500, "INCR n").toArray(String[]::new)));
    Thread.ofVirtual().start(writes);
    while (!reader.call("GET", "n").text().equals("500")) {
      assertThat(reader.read()).matches(PushClient::isPush);
    }
    assertThat(writes.get().number()).isEqualTo(500);
  }

  @Test
  void aBlockedClientStillGetsInvalidations() throws IOException {
    PushClient reader = client(2, "CLIENT TRACKING on", "GET k");
    reader.connection.send("XREAD", "BLOCK", "0", "STREAMS", "s", "0");
    reader.connection.flush();
    PushClient writer = client(2);
    await().atMost(Duration.ofMinutes(1)).until(() -> writer.run("CLIENT LIST").text().contains("flags=bt"));
    writer.run("SET k 1");
    assertThat(reader.invalidatedBefore("k")).isEmpty();
  }

  @Test
  void redirectReachesASubscriberOfTheSameTable() throws IOException {
    RespConnection target = cluster.connect(2);
    String id = target.call("CLIENT", "ID").text();
    target.call("SUBSCRIBE", "__redis__:invalidate");
    assertThat(client(2, "SELECT shop").connection.call("CLIENT", "TRACKING", "on", "REDIRECT", id).text())
        .contains("does not exist");
    PushClient reader = client(2, "CLIENT TRACKING on REDIRECT " + id, "MGET a b");
    client(3, "SET a 1");
    assertThat(target.read()).hasToString("*[\"message\", \"__redis__:invalidate\", *[\"a\"]]");
    target.close();
    await().atMost(Duration.ofMinutes(1)).until(() -> !reader.run("CLIENT LIST").text().contains("flags=P"));
    client(3, "SET b 1");
    assertThat(reader.connection.read().items()).extracting(RespValue::text)
        .containsExactly("tracking-redir-broken", id);
  }

  @Test
  void trackingFollowsSelectAndEndsWithReset() throws IOException {
    client(2, "SELECT shop", "CLIENT TRACKING on");
    PushClient reader = client(2, "CLIENT TRACKING on", "GET a", "SELECT shop", "MGET a b");
    client(3, "SET a 1", "SELECT shop", "SET b 1");
    assertThat(reader.invalidatedBefore("b")).containsExactly(PushClient.FLUSH);
    assertThat(reader.run("INFO clients").text()).contains("tracking_clients:2");
    assertThat(reader.run("RESET", "CLIENT GETREDIR").number()).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aNewLeaderFlushesAndABlockedTableDisconnects(int node) throws IOException {
    int id = 10 + node;
    cluster.put(ServedNode.table(id, "t" + id, 1, ""));
    PushClient reader = client(node, "SELECT " + id, "CLIENT TRACKING on", "GET k");
    List<SlotRange> moved = List.of(new SlotRange(0, 0, 2, 3, List.of(3)));
    cluster.put(new Table(id, "t" + id, 1, TableState.READY, false, "", moved));
    assertThat(reader.invalidatedBefore(PushClient.FLUSH)).isEmpty();
    PushClient writer = client(3, "SELECT " + id);
    await().atMost(Duration.ofMinutes(1)).until(() -> {
      reader.run("GET k");
      writer.run("INCR k");
      return reader.connection.read().toString().contains("\"k\"");
    });
    cluster.put(new Table(id, "t" + id, 1, TableState.READY, true, "", moved));
    assertThat(reader.connection.readToEnd()).asString(StandardCharsets.UTF_8).doesNotContain("k");
  }

  @Test
  void anOverflowBetweenNodesFlushes() throws IOException {
    PushClient reader = client(2, "CLIENT TRACKING on", "GET k");
    assertThat(cluster.connect(1).call("SET", "x".repeat(5 << 20), "1")).isEqualTo(RespValue.OK);
    assertThat(reader.invalidatedBefore(PushClient.FLUSH)).isEmpty();
  }

  @Test
  void needsAFinalizedUpgradeAndFlushesWhenTheLeaderIsLost(@TempDir Path directory) throws Exception {
    try (ServedCluster two = new ServedCluster(directory, 2)) {
      assertThat(List.of(two.connect(2).call("CLIENT", "TRACKING", "on"), two.connect(2).call("MONITOR")))
          .allSatisfy(reply -> assertThat(reply.text()).contains("needs feature level 2"));
      two.finalizeUpgrade();
      PushClient reader = new PushClient(two.connect(2), "CLIENT TRACKING on", "GET k");
      two.stop(1);
      assertThat(reader.invalidatedBefore(PushClient.FLUSH)).isEmpty();
    }
  }
}
