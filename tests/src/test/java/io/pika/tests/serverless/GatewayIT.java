package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBufUtil;
import io.pika.proxy.protocol.Request;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** What clients and job queues see through the gateway while their table suspends and wakes. */
class GatewayIT {
  private static final String PASSWORD = "shop-secret";
  private static final AtomicInteger TABLES = new AtomicInteger();
  private static ServerlessCluster cluster;

  private final String table = "shop" + TABLES.incrementAndGet();
  private final List<RespConnection> clients = new ArrayList<>();
  private boolean created;

  @BeforeAll
  static void start() {
    cluster = ServerlessCluster.prepare(ServerlessCluster.layout().nodeSetting("request-timeout", "60s"))
        .withDedicatedCompute();
    cluster.startAll();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void dropTable() throws IOException {
    for (RespConnection client : clients) {
      client.close();
    }
    if (created) {
      cluster.dropTable(table);
    }
  }

  private void create(Map<String, ?> options) {
    Map<String, Object> all = new HashMap<>(options);
    all.put("password", PASSWORD);
    cluster.createTable(table, all);
    created = true;
    cluster.awaitIdleCompute();
  }

  private RespConnection connect() throws IOException {
    RespConnection client = cluster.gateway().connect();
    clients.add(client);
    client.timeout(ServerlessCluster.TIMEOUT);
    call(client, "AUTH " + table + " " + PASSWORD);
    return client;
  }

  /** Runs commands that must succeed, and returns the last reply. */
  private static RespValue call(RespConnection client, String... lines) throws IOException {
    RespValue reply = RespValue.OK;
    for (String line : lines) {
      reply = client.call(line.split(" ", -1));
      assertThat(reply.isError()).as("%s: %s", line, reply).isFalse();
    }
    return reply;
  }

  /** Sends the commands in one write, so that the gateway never has to wait for this client. */
  private static List<RespValue> pipeline(RespConnection client, List<String> lines) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    lines.forEach(line -> bytes.writeBytes(ByteBufUtil.getBytes(Request.of(line.split(" ", -1)).raw())));
    client.sendRaw(bytes.toByteArray());
    client.flush();
    List<RespValue> replies = new ArrayList<>();
    while (replies.size() < lines.size()) {
      replies.add(client.read());
    }
    return replies;
  }

  private static long peerRequests() {
    return cluster.gateway().says("/metrics").lines()
        .filter(line -> line.startsWith("pika_peers_out_requests_total"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')))).sum();
  }

  /** Runs a numbered command in pipelines of some depth, and checks its replies and the peer requests per command. */
  private static void assertFramed(RespConnection client, String format, int commands, int depth,
      RespValue expected) throws IOException {
    long before = peerRequests();
    for (int from = 0; from < commands; from += depth) {
      assertThat(pipeline(client, IntStream.range(from, from + depth).mapToObj(format::formatted).toList()))
          .containsOnly(expected);
    }
    assertThat(peerRequests() - before).as(format).isBetween(1L, commands / 10L);
  }

  @Test
  void pipelinesOfAWokenTableTravelAsFrames() throws IOException {
    create(Map.of());
    RespConnection client = connect();
    String value = "v".repeat(100);
    call(client, "SET first 1");
    assertFramed(client, "SET old%d " + value, 1600, 16, RespValue.OK);
    cluster.suspend(table);
    call(client, "GET first");

    assertFramed(client, "GET old%d", 800, 16, RespValue.bulk(value));
    assertFramed(client, "SET new%d " + value, 800, 16, RespValue.OK);
    assertFramed(client, "HSET hash%d field " + value, 800, 16, new RespValue.Int(1));
    assertFramed(client, "SET bulk%d " + value.repeat(10), 2000, 2000, RespValue.OK);
    String sha = call(client, "SCRIPT LOAD return(redis.call('hlen',KEYS[1]))").text();
    assertFramed(client, "EVALSHA " + sha + " 1 hash%d", 800, 16, new RespValue.Int(1));
  }

  @Test
  void frameKeepsTheOrderOfErrorsLongRepliesAndEmptyPops() throws IOException {
    create(Map.of());
    RespConnection client = connect();
    client.call("EVAL", "for i = 1, 3000 do redis.call('rpush', 'long', string.rep('x', 1000)) end", "0");

    List<RespValue> replies = pipeline(client,
        List.of("INCR n", "LPOP n", "LPOP none", "LRANGE long 0 -1", "LPOP long", "LLEN long", "INCR n"));

    assertThat(replies.get(0).number()).isOne();
    assertThat(replies.get(1).isError()).isTrue();
    assertThat(replies.get(2).isNull()).isTrue();
    assertThat(replies.get(3).items()).hasSize(3000).containsOnly(replies.get(4));
    assertThat(replies.subList(5, 7)).containsExactly(new RespValue.Int(2999), new RespValue.Int(2));
    assertThat(pipeline(client, List.of("LLEN long", "LLEN long", "LLEN long", "LPOP none"))).hasSize(4);
    assertThat(call(client, "PKCOST").number()).as("an empty pop is free").isZero();
  }

  /** A new client that is blocked in the command. A first attempt, which times out, makes sure that the compute node has seen it. */
  private RespConnection blocked(String format, String shortTimeout) throws IOException {
    RespConnection client = connect();
    assertThat(call(client, format.formatted(shortTimeout)).isNull()).isTrue();
    client.send(format.formatted("0").split(" ", -1));
    client.flush();
    return client;
  }

  @Test
  void gatewayServesBothKindsOfTableWithoutAStore() throws IOException {
    create(Map.of());
    Member gateway = cluster.gateway();
    clients.add(gateway.connect());
    connect();
    for (RespConnection client : clients) {
      call(client, "SET k v", "INFO everything", "SCAN 0", "RPUSH jobs a", "BLPOP jobs 0", "READONLY");
      assertThat(call(client, "GET k")).isEqualTo(call(client, "ECHO v"));
    }
    assertThat(gateway.says("/metrics")).contains("pika_gateway_held_requests")
        .doesNotContain("pika_store_bytes");
    Path directory = Path.of(gateway.setting("dir"));
    assertThat(directory.resolve("db")).isEmptyDirectory();
    assertThat(directory.resolve("log")).isEmptyDirectory();
  }

  @Test
  void fieldExpiryAndLargeRemovalsSurviveASuspend() throws IOException {
    cluster.createTable(table);
    created = true;
    try (RespConnection client = cluster.connect(table)) {
      String pad = "m".repeat(100_000);
      for (int i = 0; i < 60; i++) {
        client.call("ZADD", "z", Integer.toString(i), i + pad);
      }
      assertThat(client.call("ZREMRANGEBYSCORE z 0 58".split(" ")).number()).isEqualTo(59);
      client.call("HSETEX h PXAT 4000000000000 FIELDS 1 a 1".split(" "));
      assertThat(client.call("HSETEX brief EX 2 FIELDS 1 a 1".split(" ")).number()).isEqualTo(1);
      assertThat(client.call("WAITAOF 1 1 0".split(" ")).items()).extracting(RespValue::number)
          .containsExactly(1L, 2L);
      cluster.suspend(table);
      assertThat(client.call("HPEXPIRETIME h FIELDS 1 a".split(" ")).items().getFirst().number())
          .isEqualTo(4000000000000L);
      assertThat(client.call("ZSCORE", "z", 58 + pad).isNull()).isTrue();
      Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
          .until(() -> client.call("EVAL", "return redis.call('DBSIZE')", "0").number() == 2);
    }
  }

  @Test
  void sessionsSurviveASuspendAndDoNotWakeTheTable() throws IOException {
    create(Map.of());
    RespConnection client = connect();
    RespConnection subscriber = connect();
    RespConnection watcher = connect();
    call(subscriber, "SUBSCRIBE news", "PSUBSCRIBE __keyspace@*");
    call(client, "MSET a 1 b 2 c 3", "ACL SETUSER ann on >ann-secret ~a +@all");
    call(watcher, "WATCH a");
    RespConnection undisturbed = connect();
    call(undisturbed, "WATCH b");
    List<RespValue> firstPage = call(client, "SET a 4", "SCAN 0 COUNT 1").items();
    String sha = client.call("SCRIPT", "LOAD", "redis.call('publish', 'news', 'script') return 7").text();
    cluster.suspend(table);

    call(connect(), "HELLO 3", "SELECT " + table, "PING", "CLIENT LIST", "COMMAND COUNT", "CONFIG GET save",
        "SCRIPT EXISTS " + sha, "PUBSUB CHANNELS", "ACL WHOAMI");
    assertThat(client.call("FUNCTION", "LOAD",
        "#!lua name=lib\nredis.register_function('get', function(keys) return redis.call('get', keys[1]) end)")
        .text()).isEqualTo("lib");
    await().atMost(ServerlessCluster.TIMEOUT).untilAsserted(
        () -> assertThat(call(client, "SELECT 0", "INFO").text()).contains("table:" + table, ":keys=3,"));
    call(client, "INFO KEYSPACE 1", "CONFIG SET notify-keyspace-events Kh", "CONFIG RESETSTAT",
        "PUBLISH news client");
    assertThat(subscriber.read().items()).endsWith(RespValue.bulk("client"));
    assertThat(cluster.state(table)).isEqualTo("suspended");

    assertThat(call(client, "MULTI", "EVALSHA " + sha + " 0", "EVALSHA " + sha + " 0", "EXEC").items())
        .containsOnly(new RespValue.Int(7));
    assertThat(List.of(subscriber.read(), subscriber.read()))
        .allSatisfy(message -> assertThat(message.items()).endsWith(RespValue.bulk("script")));
    assertThat(call(watcher, "MULTI", "SET a 5", "EXEC").isNull()).isTrue();
    assertThat(call(undisturbed, "MULTI", "GET b", "EXEC").items()).containsExactly(RespValue.bulk("2"));
    assertThat(call(watcher, "AUTH ann@" + table + " ann-secret", "FCALL get 1 a").text()).isEqualTo("4");
    assertThat(call(client, "SCAN " + firstPage.getFirst().text()).items().getLast().items()).hasSize(2)
        .doesNotContainAnyElementsOf(firstPage.getLast().items());
    call(client, "HSET h f v");
    assertThat(subscriber.read().items()).endsWith(RespValue.bulk("hset"));
    call(client, "EXPIRE h 1000", "GET missing");
    await().atMost(ServerlessCluster.TIMEOUT).untilAsserted(
        () -> assertThat(call(client, "INFO").text()).contains(":keys=4,expires=1,", "keyspace_misses:1\r"));
    try (RespConnection direct = cluster.compute(table).orElseThrow().connect()) {
      assertThat(direct.call("PING").text()).isEqualTo("PONG");
      assertThat(List.of(direct.call("GET", "a"), direct.call("SUBSCRIBE", "news")))
          .allSatisfy(reply -> assertThat(reply.text()).contains("connect to a gateway",
              ":" + cluster.gateway().clientPort()));
    }
  }

  @Test
  void idleWorkersLetTheTableSuspendAndMissNothing() throws IOException {
    create(Map.of("suspendAfter", "2s"));
    RespConnection client = connect();
    call(client, "XADD s 1-1 f old", "XGROUP CREATE s g $", "RPUSH full one two", "BLPOP full 1");
    RespConnection popper = blocked("BLPOP q %s", "0.001");
    RespConnection reader = blocked("XREAD BLOCK %s STREAMS s $", "1");
    RespConnection consumer = blocked("XREADGROUP GROUP g c BLOCK %s STREAMS s >", "1");
    await().atMost(ServerlessCluster.TIMEOUT).until(
        () -> call(client, "INFO", "BRPOP a b 0.01").isNull() && cluster.state(table).equals("suspended"));
    long epoch = cluster.epoch(table);
    assertThat(call(client, "BRPOP b a 0.2").isNull()).isTrue();
    assertThat(cluster.epoch(table)).isEqualTo(epoch);

    assertThat(call(client, "BLPOP full 0.001").items()).endsWith(RespValue.bulk("two"));
    call(client, "RPUSH q job", "XADD s 2-1 f new");
    assertThat(popper.read().items()).endsWith(RespValue.bulk("job"));
    assertThat(List.of(reader.read(), consumer.read()))
        .allSatisfy(reply -> assertThat(reply.toString()).contains("new").doesNotContain("old"));
  }

  @Test
  @Soak
  void workersBlockedOnSeveralSlotsLetTheTableSuspendAndMissNothing() throws IOException {
    create(Map.of("suspendAfter", "2s", "slots", 16, "crossSlot", "atomic"));
    RespConnection client = connect();
    call(client, "XADD s 1-1 f old", "XGROUP CREATE s g $", "XGROUP CREATE t g $ MKSTREAM",
        "RPUSH full one two", "BLPOP a full 1");
    RespConnection mover = blocked("BLMOVE q r LEFT LEFT %s", "0.001");
    RespConnection reader = blocked("XREAD BLOCK %s STREAMS s t $ $", "1");
    RespConnection consumer = blocked("XREADGROUP GROUP g c BLOCK %s STREAMS s t > >", "1");
    await().atMost(ServerlessCluster.TIMEOUT).until(
        () -> call(client, "XREAD BLOCK 1 STREAMS s t $ $", "BRPOP a b 0.01").isNull()
            && cluster.state(table).equals("suspended"));
    long epoch = cluster.epoch(table);
    assertThat(call(client, "BRPOP b a 0.2").isNull()).isTrue();
    assertThat(call(client, "XREAD BLOCK 100 STREAMS t s $ $").isNull()).isTrue();
    assertThat(cluster.epoch(table)).isEqualTo(epoch);

    assertThat(call(client, "BLPOP a full 0.001").items()).endsWith(RespValue.bulk("two"));
    assertThat(client.call("EVAL",
        "redis.call('rpush', 'q', 'job') return redis.call('xadd', 's', '2-1', 'f', 'new')", "0").text())
        .isEqualTo("2-1");
    assertThat(List.of(mover.read(), call(client, "LPOP r"))).containsOnly(RespValue.bulk("job"));
    assertThat(List.of(reader.read(), consumer.read()))
        .allSatisfy(reply -> assertThat(reply.toString()).contains("new").doesNotContain("old"));
  }

  @Test
  void suspendsRacingPipelinedWritesCauseNoErrorDuplicateOrReordering() throws Exception {
    create(Map.of("slots", 4, "crossSlot", "serve"));
    RespConnection client = connect();
    call(client, "MSET n0 0 n1 0 n2 0 n3 0", "SADD {n0}set a", "SADD {n1}set b");
    CompletableFuture<Void> suspends = CompletableFuture.runAsync(() -> IntStream.range(0, 2).forEach(_ -> {
      cluster.suspendUnderLoad(table);
      cluster.awaitState(table, "active");
    }));
    for (long done = 0; !suspends.isDone(); done += 16) {
      for (int i = 0; i < 64; i++) {
        client.send("INCR", "n" + i % 4);
      }
      client.flush();
      for (int i = 0; i < 64; i++) {
        assertThat(client.read()).isEqualTo(new RespValue.Int(done + i / 4 + 1));
      }
    }
    suspends.get();
    cluster.suspend(table);
    assertThat(call(client, "SUNION {n0}set {n1}set").items()).hasSize(2);
  }

  @TestFactory
  @Soak
  Stream<DynamicTest> applicationsOnAClassicTable(@TempDir Path logs) {
    cluster.api().post("/tables", Map.of("name", table, "slots", 1, "password", PASSWORD)).good();
    created = true;
    return new ApplicationSuite(cluster, table, PASSWORD, logs).tests();
  }

  @TestFactory
  Stream<DynamicTest> applicationsOnAServerlessTable(@TempDir Path logs) {
    create(Map.of());
    return new ApplicationSuite(cluster, table, PASSWORD, logs).tests();
  }
}
