package io.pika.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** PKCONSISTENCY on node 2, which follows node 1. */
class ReadConsistencyTest {
  private static final int SLOTS = 16;

  private final MeterRegistry metrics = new SimpleMeterRegistry();
  private ReplicatedCluster cluster;
  private RespConnection leader;
  private RespConnection follower;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new ReplicatedCluster(directory, 2, "acks-timeout=300ms");
    cluster.server(2).replicaReadMetrics().bindTo(metrics);
    leader = cluster.connect(1);
    follower = cluster.connect(2);
    replicate(Acks.NONE, List.of(1, 2));
    assertThat(follower.call("PKCONSISTENCY", "strong").toString()).contains("feature level 2");
    cluster.finalizeUpgrade();
    assertThat(follower.call("PKCONSISTENCY", "strong")).isEqualTo(RespValue.OK);
    onReplica("GET a");
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private void replicate(Acks acks, List<Integer> replicas) {
    cluster.put(new Table(0, "default", SLOTS, TableState.READY, false, "", CrossSlot.REFUSE, acks,
        List.of(new SlotRange(0, SLOTS - 1, 1, 1, replicas, List.of(), 1))));
  }

  private double count(String name) {
    return metrics.get("pika." + name).functionCounter().count();
  }

  private static RespValue call(RespConnection client, String line) throws IOException {
    return client.call(line.split(" "));
  }

  /** Repeats a read until a counter has moved, because a slow follower leaves it to the leader. */
  private RespValue until(String counter, String line) {
    double before = count(counter);
    return Awaitility.await(line).atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO)
        .until(() -> call(follower, line), _ -> count(counter) > before);
  }

  private RespValue onReplica(String line) {
    return until("replica.reads", line);
  }

  private RespValue onLeader(String line) throws IOException {
    double before = count("replica.reads");
    RespValue reply = call(follower, line);
    assertThat(count("replica.reads")).as(line).isEqualTo(before);
    return reply;
  }

  @Test
  void strongReadsSeeEveryAcknowledgedWriteAlsoAfterReadOnly() throws IOException {
    call(follower, "READONLY");
    for (int i = 1; i <= 200; i++) {
      call(leader, "INCR a");
      assertThat(call(follower, "GET a").text()).isEqualTo(Integer.toString(i));
    }
    assertThat(onReplica("GET a").text()).isEqualTo("200");
    assertThat(cluster.server(2).statistics().copyReads.sum()).isZero();
  }

  @Test
  void pipelinedReadsSeeEarlierWritesAndNoLaterOnes() throws IOException {
    Random random = new Random(1);
    long length = 0;
    for (int round = 0; round < 40; round++) {
      call(follower, round % 2 == 0 ? "PKCONSISTENCY STRONG" : "PKCONSISTENCY SESSION");
      List<Long> expected = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        boolean write = random.nextInt(8) == 0;
        follower.send((write ? "APPEND a x" : "STRLEN a").split(" "));
        expected.add(write ? ++length : length);
      }
      follower.flush();
      for (long each : expected) {
        assertThat(follower.read().number()).isEqualTo(each);
      }
    }
  }

  @Test
  void followerHidesARecordThatIsNotCommitted() throws IOException {
    call(follower, "PKCONSISTENCY SESSION");
    cluster.addPlace(FreePort.any());
    replicate(Acks.of(2), List.of(1, 2, 3));
    assertThat(call(leader, "SET a doubtful").toString()).contains("NOREPLICAS");
    RespConnection stale = cluster.connect(2);
    call(stale, "READONLY");
    Awaitility.await().until(() -> call(stale, "GET a").equals(RespValue.bulk("doubtful")));
    assertThat(until("replica.read.fallbacks", "GET a").toString()).contains("NOREPLICAS");
  }

  @Test
  void repliesCostsAndMonitorLinesMatchThoseOfTheLeader() throws IOException {
    for (String write : List.of("SET {a}s " + "x".repeat(3000), "HSET h f v", "ZADD z 1.5 m", "SADD {a}t m",
        "RPUSH l 1 2", "XADD x 1-1 f v", "HELLO 3")) {
      assertThat(call(leader, write).isError()).isFalse();
    }
    call(follower, "HELLO 3");
    for (String read : List.of("GET {a}s", "MGET {a}s {a}none", "EXISTS {a}s {a}t", "HGETALL h", "GET h",
        "TTL h",
        "ZRANGE z 0 -1 WITHSCORES", "SUNION {a}t {a}none", "LRANGE l 0 -1", "LRANGE l x y", "XRANGE x - +")) {
      assertThat(onReplica(read)).as(read).isEqualTo(call(leader, read));
      assertThat(call(follower, "PKCOST")).as(read).isEqualTo(call(leader, "PKCOST"));
    }
    RespConnection monitor = cluster.connect(2);
    call(monitor, "MONITOR");
    call(follower, "GET first");
    call(follower, "SET second 1");
    assertThat(monitor.read().toString()).contains("first");
    assertThat(monitor.read().toString()).contains("second");
  }

  @Test
  void statefulAndLongReadsStayOnTheLeader() throws IOException {
    for (String line : List.of("HSCAN h 0", "SCAN 0", "MGET a b c d", "EVAL_RO return(1) 1 a",
        "XREAD STREAMS x 0",
        "GETEX a", "PFCOUNT a", "WATCH a", "GET a", "MULTI", "GET a", "EXEC", "HELLO 3", "CLIENT TRACKING ON",
        "GET a",
        "CLIENT TRACKING OFF")) {
      assertThat(onLeader(line).isError()).as(line).isFalse();
    }
    call(leader, "RPUSH l" + " x".repeat(30_000));
    assertThat(onReplica("LLEN l").number()).isEqualTo(30_000);
    assertThat(onLeader("LRANGE l 0 -1").items()).hasSize(30_000);
  }

  @Test
  void levelBelongsToTheConnection() throws IOException {
    call(follower, "PKCONSISTENCY Eventual");
    assertThat(call(follower, "PKCONSISTENCY weak").toString())
        .contains("STRONG, SESSION, EVENTUAL or DEFAULT");
    assertThat(call(follower, "PKCONSISTENCY strong now").toString()).contains("wrong number of arguments");
    assertThat(call(follower, "PKCONSISTENCY").text()).isEqualTo("eventual");
    for (String undo : List.of("PKCONSISTENCY default", "RESET")) {
      call(follower, "PKCONSISTENCY session");
      call(follower, undo);
      assertThat(call(follower, "PKCONSISTENCY").text()).isEqualTo("strong");
      assertThat(onLeader("GET a").isNull()).isTrue();
    }
  }
}
