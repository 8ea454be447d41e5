package io.pika.tests.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Where the gateway sends the reads of a table with two readers. A slow reader causes fallbacks, so checks of counters are repeated. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReadRoutingIT {
  private static final String TABLE = "shop";
  private static final int KEYS = 400;

  private ServerlessCluster cluster;
  private List<Member> readers;
  private RespConnection client;

  @BeforeAll
  void start() throws IOException {
    cluster = ServerlessCluster.prepare(ServerlessCluster.smallLayout().node("compute-3", "compute"))
        .withDedicatedCompute()
        .startAll();
    cluster.createTable(TABLE, Map.of("slots", 2));
    client = cluster.connect(TABLE);
    assertThat(pipeline(client, KEYS, i -> "SET key" + i + " " + i)).containsOnly(RespValue.OK);
    cluster.api().put("/tables/" + TABLE + "/scaling",
        Map.of("min", Map.of("readers", 2), "max", Map.of("readers", 2))).good();
    ServerlessCluster.await("two readers are ready", () -> readyReaders().size() == 2);
    readers = readyReaders();
  }

  @AfterAll
  void stop() throws IOException {
    cluster.close();
    client.close();
  }

  @BeforeEach
  void useTheLevelOfTheTable() throws IOException {
    client.call("PKCONSISTENCY", "DEFAULT");
  }

  private List<Member> readyReaders() {
    return cluster.view(TABLE).path("compute").valueStream()
        .filter(node -> node.get("role").asString().equals("reader") && node.get("ready").asBoolean())
        .flatMap(node -> cluster.node(node.get("node").asInt()).stream()).toList();
  }

  private static List<RespValue> pipeline(RespConnection connection, int count, IntFunction<String> line)
      throws IOException {
    for (int i = 0; i < count; i++) {
      connection.send(line.apply(i).split(" "));
    }
    connection.flush();
    List<RespValue> replies = new ArrayList<>();
    while (replies.size() < count) {
      replies.add(connection.read());
    }
    return replies;
  }

  private static void readAll(RespConnection connection) throws IOException {
    assertThat(pipeline(connection, KEYS, i -> "GET key" + i))
        .isEqualTo(IntStream.range(0, KEYS).mapToObj(i -> RespValue.bulk(Integer.toString(i))).toList());
  }

  private interface Load {
    void run() throws IOException;
  }

  /** Repeats a load until a counter grows as expected on the nodes, and returns the growth. A wrong reply fails at once. */
  private static List<Long> until(ReadCounter counter, List<Member> nodes, Load load,
      Predicate<List<Long>> expected) {
    return Awaitility.await().atMost(ServerlessCluster.TIMEOUT).pollDelay(Duration.ZERO).pollInSameThread()
        .until(() -> {
          List<Long> before = nodes.stream().map(counter::of).toList();
          load.run();
          return IntStream.range(0, nodes.size()).mapToObj(i -> counter.of(nodes.get(i)) - before.get(i))
              .toList();
        }, expected);
  }

  private void untilGateway(ReadCounter counter, Load load, LongPredicate expected) {
    until(counter, List.of(cluster.gateway()), load, growth -> expected.test(growth.getFirst()));
  }

  @Test
  @Order(1)
  void gatewaysAndDataNodesSpreadKeysAlike() throws IOException {
    List<Long> shares = until(ReadCounter.SERVED, readers, () -> readAll(client),
        served -> served.getFirst() + served.getLast() == KEYS && Collections.min(served) > KEYS * 0.38);
    try (RespConnection other = TestCluster.connect(cluster.processes().node(1), TABLE, "")) {
      until(ReadCounter.SERVED, readers, () -> readAll(other), shares::equals);
    }
    until(ReadCounter.SERVED, readers, () -> readOneKey(10),
        served -> served.contains(10L) && served.contains(0L));
  }

  private void readOneKey(int times) throws IOException {
    for (int i = 0; i < times; i++) {
      assertThat(client.call("GET", "key7").text()).isEqualTo("7");
    }
  }

  @Test
  void hotKeyIsReadFromAllReaders() {
    untilGateway(ReadCounter.HOT, () -> pipeline(client, 1000, _ -> "GET key7"), hot -> hot > 0);
    until(ReadCounter.SERVED, readers, () -> readOneKey(60), served -> Collections.min(served) >= 15);
  }

  @Test
  void sessionReadsItsWritesAndOtherwiseNeedsNoBarrier() throws IOException {
    client.call("PKCONSISTENCY", "SESSION");
    untilGateway(ReadCounter.ANSWERED, () -> {
      for (int i = 0; i < 30; i++) {
        long written = client.call("INCR", "counter").number();
        assertThat(client.call("GET", "counter").text()).isEqualTo(Long.toString(written));
      }
    }, answered -> answered >= 20);
    untilGateway(ReadCounter.BARRIERS, () -> {
      client.call("INCR", "counter");
      readOneKey(10);
    }, barriers -> barriers == 1);
  }

  @Test
  void connectionOverridesTheLevelOfItsTable() throws IOException {
    setLevel("eventual");
    long barriers = ReadCounter.BARRIERS.of(cluster.gateway());
    untilGateway(ReadCounter.ANSWERED, () -> readOneKey(10), answered -> answered == 10);
    assertThat(ReadCounter.BARRIERS.of(cluster.gateway())).isEqualTo(barriers);
    client.call("PKCONSISTENCY", "STRONG");
    untilGateway(ReadCounter.BARRIERS, () -> readOneKey(10), sent -> sent == 10);
    client.call("PKCONSISTENCY", "DEFAULT");
    setLevel("strong");
  }

  private void setLevel(String level) {
    cluster.api().put("/tables/" + TABLE + "/read-consistency", Map.of("readConsistency", level)).good();
    Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .until(() -> client.call("PKCONSISTENCY").text().equals(level));
  }

  @Test
  void pipelinedReadsSeeEarlierWritesAndNoLaterOnes() {
    untilGateway(ReadCounter.ANSWERED, () -> {
      for (int round = 0; round < 10; round++) {
        client.call("DEL", "text");
        assertThat(pipeline(client, 40, i -> i % 8 == 7 ? "APPEND text x" : "STRLEN text"))
            .map(RespValue::number)
            .isEqualTo(LongStream.rangeClosed(1, 40).mapToObj(i -> i / 8).toList());
      }
    }, answered -> answered >= 35);
  }

  /** Each transaction grows all keys, which are on both readers, so the lengths in a pipeline must never fall. */
  @Test
  void pipelineNeverGoesBackInTimeAcrossReaders() throws IOException {
    try (RespConnection writer = cluster.connect(TABLE)) {
      untilGateway(ReadCounter.ANSWERED, () -> {
        for (int round = 0; round < 30; round++) {
          writer.send("EVAL", "for i = 0, 63 do redis.call('APPEND', KEYS[1] .. i, 'x') end", "1", "{a}");
          writer.flush();
          assertThat(pipeline(client, 64, i -> "STRLEN {a}" + i)).map(RespValue::number).isSorted();
          assertThat(writer.read().isError()).isFalse();
        }
      }, answered -> answered >= 640);
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void frozenAndKilledReadersCauseNoError() throws IOException {
    cluster.pool().stopRefilling();
    until(ReadCounter.SERVED, readers, () -> readAll(client), served -> Collections.min(served) > 0);
    readers.getFirst().process().freeze();
    untilGateway(ReadCounter.FALLBACKS, () -> readAll(client), fallbacks -> fallbacks > 0);
    readers.forEach(Member::kill);
    readAll(client);
  }
}
