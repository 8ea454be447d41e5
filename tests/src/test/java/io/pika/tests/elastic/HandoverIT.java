package io.pika.tests.elastic;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Relocates, spreads and joins the writers of a table while clients use it. */
class HandoverIT {
  private static final String TABLE = "shop";
  private static final int COUNTERS = 16;
  private static final int KEYS = 200;
  private static final int HOT_KEYS = 40;
  /** In slots 3 and 0 of four, so each of two writers has one. */
  private static final List<String> ONE_KEY_PER_WRITER = List.of("a", "b");

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(HandoverIT::prepare);

  private final ServerlessCluster cluster = CLUSTER.get();
  private final List<RespConnection> connections = new ArrayList<>();

  /** A WAL with one member holds no elections on a starved machine, during which it would refuse writes. */
  private static ServerlessCluster prepare() {
    return ServerlessCluster.prepare(TestCluster.of(0).node("node-1", "data,wal,storage")
        .node("gateway-1", "gateway").node("compute-1", "compute").node("compute-2", "compute")
        .node("compute-3", "compute")
        .nodeSetting("upload-interval", "1s").nodeSetting("wake-timeout", "60s")
        .nodeSetting("request-timeout", "30s")
        .nodeSetting("compute-cache", "24mb").nodeSetting("long-reply-timeout", "5m")).withDedicatedCompute();
  }

  @AfterEach
  void disconnect() throws IOException {
    for (RespConnection connection : connections) {
      connection.close();
    }
  }

  @Test
  void aRelocationKeepsTheStateOfEveryConnection() throws IOException {
    cluster.createTable(TABLE);
    RespConnection client = after("CONFIG SET notify-keyspace-events Kh", "SET watched 1", "SET changed 1",
        "SET cached 1");
    String script = client.call("SCRIPT", "LOAD", "return redis.call('GET', 'watched')").text();
    RespConnection unchanged = after("WATCH watched", "MULTI", "INCR watched");
    RespConnection conflicting = after("WATCH changed", "MULTI", "INCR changed");
    RespConnection subscriber = after("SUBSCRIBE news");
    RespConnection events = after("PSUBSCRIBE __keyspace@*");
    RespConnection tracking = after("HELLO 3", "CLIENT TRACKING ON", "GET cached");
    RespConnection popping = sending("BLPOP", "queue", "0");
    RespConnection streaming = sending("XREAD", "BLOCK", "0", "STREAMS", "stream", "0");
    client.call("SET", "changed", "5");

    awaitNotifications(client, events);

    try (RepeatingClient pipelines = counters();
        RepeatingClient notifying = new RepeatingClient(after(), (own, round) -> {
          assertThat(own.call("HSET", "event:" + round, "field", "1").number()).isOne();
          assertThat(events.read().items().get(2).text()).endsWith(":event:" + round);
        })) {
      pipelines.awaitProgress();
      relocate();
      pipelines.awaitProgress();
      notifying.awaitProgress();
    }

    assertThat(unchanged.call("EXEC").items()).containsExactly(new RespValue.Int(2));
    assertThat(conflicting.call("EXEC").isNull()).isTrue();
    assertThat(client.call("EVALSHA", script, "0").text()).isEqualTo("2");
    client.call("PUBLISH", "news", "moved");
    assertThat(subscriber.read().items()).endsWith(RespValue.bulk("moved"));
    client.call("RPUSH", "queue", "job");
    assertThat(popping.read().items()).endsWith(RespValue.bulk("job"));
    client.call("XADD", "stream", "7-1", "field", "1");
    assertThat(streaming.read().toString()).contains("7-1");
    assertThat(tracking.read().items()).as("a flush").containsExactly(RespValue.bulk("invalidate"),
        new RespValue.Null());
    awaitInvalidation(tracking, client);
  }

  /** A woken node can drop notifications while it connects to the gateway. */
  private static void awaitNotifications(RespConnection client, RespConnection events) throws IOException {
    Awaitility.await().atMost(ServerlessCluster.TIMEOUT).until(() -> {
      client.call("HINCRBY", "probe", "field", "1");
      return events.call("PING").toString().contains("probe");
    });
    client.call("HSET", "last", "field", "1");
    String skipped;
    do {
      skipped = events.read().toString();
    } while (!skipped.contains(":last"));
  }

  /** A late flush also ends the tracking of the key, so it is read again after each. */
  private static void awaitInvalidation(RespConnection tracking, RespConnection writer) throws IOException {
    RespValue keys = new RespValue.Null();
    for (int attempt = 0; attempt < 10 && keys.isNull(); attempt++) {
      RespValue reply = tracking.call("GET", "cached");
      if (reply instanceof RespValue.Bulk) {
        writer.call("INCR", "cached");
        keys = tracking.read().items().get(1);
      }
      while (!(reply instanceof RespValue.Bulk)) {
        reply = tracking.read();
      }
    }
    assertThat(keys.items()).containsExactly(RespValue.bulk("cached"));
  }

  @Test
  void theSourceFinishesALongReplyWhileTheTargetServesItsHotSet() throws IOException {
    cluster.createTable(TABLE);
    RespConnection client = after();
    String element = "e".repeat(100_000);
    for (int part = 0; part < KEYS / 10; part++) {
      assertThat(client.call("EVAL", """
          for i = 1, 300 do redis.call('SET', 'key:' .. (300 * ARGV[2] + i - 1), ARGV[1]:sub(1, 1000)) end
          for i = 1, 10 do redis.call('RPUSH', 'list', ARGV[1]) end
          return 1""", "0", element, Integer.toString(part)).number()).isOne();
    }
    cluster.suspend(TABLE);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), client.port())) {
      RespConnection slow = new RespConnection(socket);
      slow.timeout(ServerlessCluster.TIMEOUT);
      slow.call("SELECT", TABLE);
      slow.send("LRANGE", "list", "0", "-1");
      slow.flush();
      Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
          .until(() -> socket.getInputStream().available() > 0);
      assertThat(missesOfHotKeys(client)).isGreaterThan(HOT_KEYS / 2);
      RespConnection monitor = after("MONITOR");

      relocate();

      assertThat(client.call("DEL", "list").number()).isOne();
      assertThat(monitor.read().text()).containsIgnoringCase("del");
      assertThat(missesOfHotKeys(client)).isLessThan(HOT_KEYS / 4);
      assertThat(nodes("departing")).hasSize(1);
      assertThat(slow.read().items()).hasSize(KEYS).containsOnly(RespValue.bulk(element));
    }
    await("the source has left", () -> nodes("departing").isEmpty());
  }

  private long missesOfHotKeys(RespConnection client) throws IOException {
    Member writer = cluster.compute(TABLE).orElseThrow();
    long before = ReadCounter.CACHE_MISSES.of(writer);
    for (int i = 0; i < HOT_KEYS; i++) {
      assertThat(client.call("GET", "key:" + 150 * i).text()).hasSize(1000);
    }
    return ReadCounter.CACHE_MISSES.of(writer) - before;
  }

  @Test
  void aHandoverSurvivesTheLossOfItsTarget() throws IOException {
    cluster.createTable(TABLE);
    try (RepeatingClient pipelines = counters()) {
      pipelines.awaitProgress();
      await("the pool is full", () -> cluster.status().get("pool").get("idle").asInt() == 2);
      Member source = cluster.compute(TABLE).orElseThrow();
      Member target = cluster.nodes(NodeRole.COMPUTE).stream().filter(node -> !node.equals(source))
          .findFirst().orElseThrow();
      int targetId = cluster.processes().id(target);
      long epoch = cluster.epoch(TABLE);
      target.process().freeze();
      cluster.api().post("/tables/shop/relocate?wait=0", Map.of("to", targetId)).good();
      await("the handover has begun",
          () -> nodes("target").contains(targetId) || cluster.epoch(TABLE) > epoch);
      pipelines.awaitProgress();
      cluster.pool().destroy(target);
      await("another target has taken over", () -> cluster.epoch(TABLE) > epoch);
      pipelines.awaitProgress();
    }
  }

  @Test
  void aTableSpreadsLosesAWriterAndJoinsUnderLoad() throws IOException {
    cluster.createTable(TABLE, Map.of("slots", 4));
    try (RepeatingClient pipelines = counters()) {
      pipelines.awaitProgress();
      for (int cycle = 0; cycle < Sizes.of(1, 10); cycle++) {
        setWriters(2);
        appendLargeValuesAtBothWriters();
        cluster.awaitIdleCompute();
        List<Integer> before = nodes("writer");
        cluster.pool().destroy(cluster.node(before.getLast()).orElseThrow());
        pipelines.awaitProgress();
        assertThat(nodes("writer")).hasSize(2).contains(before.getFirst()).doesNotContain(before.getLast());
        setWriters(1);
        pipelines.awaitProgress();
      }
    }
    for (String key : ONE_KEY_PER_WRITER) {
      assertThat(after().call("GET", key)).isEqualTo(RespValue.bulk(key.repeat(1_500_000)));
    }
  }

  private void appendLargeValuesAtBothWriters() throws IOException {
    List<RespConnection> clients = new ArrayList<>();
    for (String key : ONE_KEY_PER_WRITER) {
      clients.add(sending("SET", key, key.repeat(1_500_000)));
    }
    for (RespConnection client : clients) {
      assertThat(client.read()).isEqualTo(RespValue.OK);
    }
  }

  @Test
  void aSpreadTableIsScannedBranchedFlushedAndSuspendedAsAWhole() throws IOException {
    cluster.createTable(TABLE, Map.of("slots", 4));
    RespConnection client = after("DBSIZE");
    setWriters(2);
    List<String> keys = IntStream.range(0, KEYS).mapToObj(i -> "key:" + i).toList();
    for (String key : keys) {
      client.send("SET", key, key);
    }
    client.flush();
    for (String key : keys) {
      assertThat(client.read()).as(key).isEqualTo(RespValue.OK);
    }
    assertThat(client.call("DBSIZE").number()).isEqualTo(KEYS);
    assertThat(scan(client)).hasSameElementsAs(keys);
    Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .until(() -> client.call("INFO", "keyspace").text().contains("keys=" + KEYS));
    cluster.awaitJob(cluster.api().post("/tables/shop/branches?wait=0", Map.of("name", "copy", "at", "now")));

    after("FLUSHDB", "SET a 1", "SET b 2");
    cluster.suspend(TABLE);
    await("the gateway knows the branch", () -> TestCluster.serves(cluster.gateway(), "copy", ""));
    Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .until(() -> client.call("INFO", "keyspace").text().contains("keys=2,"));
    requestWriters(1);
    assertThat(scan(client)).hasSameElementsAs(ONE_KEY_PER_WRITER);
    assertThat(scan(after("SELECT copy"))).hasSameElementsAs(keys);
  }

  private static List<String> scan(RespConnection client) throws IOException {
    List<String> keys = new ArrayList<>();
    String cursor = "0";
    do {
      List<RespValue> page = client.call("SCAN", cursor, "COUNT", "30").items();
      cursor = page.get(0).text();
      page.get(1).items().forEach(key -> keys.add(key.text()));
    } while (!cursor.equals("0"));
    return keys;
  }

  /** Each pipeline increments and reads keys of all slots, so a lost, repeated or reordered command shows in its replies. */
  private RepeatingClient counters() throws IOException {
    return new RepeatingClient(after(), (client, round) -> {
      for (int i = 0; i < COUNTERS; i++) {
        client.send("INCR", "counter:" + i);
        client.send("GET", "counter:" + i);
      }
      client.flush();
      for (int i = 0; i < 2 * COUNTERS; i++) {
        assertThat(client.read().text()).isEqualTo(Long.toString(round));
      }
    });
  }

  private void relocate() {
    long before = cluster.epoch(TABLE);
    cluster.api().post("/tables/shop/relocate?wait=0", Map.of()).good();
    await("the table has moved", () -> cluster.epoch(TABLE) > before);
  }

  private void requestWriters(int count) {
    Map<String, Integer> size = Map.of("writers", count);
    cluster.api().put("/tables/shop/scaling", Map.of("min", size, "max", size)).good();
  }

  private void setWriters(int count) {
    requestWriters(count);
    await("the table has " + count + " writers",
        () -> nodes("writer").size() == count && nodes("departing").isEmpty());
  }

  private List<Integer> nodes(String role) {
    return cluster.view(TABLE).path("compute").valueStream()
        .filter(node -> node.get("role").asString().equals(role))
        .map(node -> node.get("node").asInt()).toList();
  }

  /** A new connection on which these commands have succeeded. */
  private RespConnection after(String... commands) throws IOException {
    RespConnection client = cluster.connect(TABLE);
    connections.add(client);
    for (String command : commands) {
      assertThat(client.call(command.split(" ", -1))).as(command).isNotInstanceOf(RespValue.Err.class);
    }
    return client;
  }

  private RespConnection sending(String... command) throws IOException {
    RespConnection client = after();
    client.send(command);
    client.flush();
    return client;
  }
}
