package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.FaultProxy;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Slots go from node to node while a client of each node writes to them. */
class MoveIT {
  private static final String TABLE = "shop";
  private static final int SLOTS = 32;
  private static final int KEYS = Sizes.of(400, 2_000);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private TestCluster cluster;
  /** Between node 2 and the manager. */
  private FaultProxy wire;
  private final List<SteadyWriter> writers = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.of(3).prepare();
    cluster.manager().set("heartbeat-interval", "500ms");
    // A slot that is being moved needs a lease, which must outlast the start of a manager on a slow and busy machine.
    cluster.manager().set("node-lease", "20s");
    cluster.manager().set("failover-after", "20s");
    wire = FaultProxy.to(Integer.parseInt(cluster.manager().setting("rpc-port")));
    cluster.node(2).set("manager", "127.0.0.1:" + wire.port());
    cluster.startAll();
    cluster.createTable(TABLE, SLOTS, "");
    cluster.awaitTable(TABLE, "");
    try (RespConnection client = TestCluster.connect(cluster.node(1), TABLE, "")) {
      for (int key = 0; key < KEYS; key++) {
        assertThat(client.call("SET", "key" + key, "v" + key)).isEqualTo(RespValue.OK);
      }
    }
    cluster.nodes().forEach(node -> writers.add(new SteadyWriter(node, TABLE)));
  }

  @AfterEach
  void end() throws Exception {
    for (SteadyWriter writer : writers) {
      writer.close();
    }
    cluster.close();
    wire.close();
  }

  @Test
  void aNodeIsDrainedAndFilledAgainAndNobodyNotices() throws Exception {
    int node = cluster.id(cluster.node(1));
    await(order("/nodes/" + node + "/drain", Map.of()), "done");
    assertThat(slots(node)).as("slots that the drained node leads").isZero();
    assertAllThere();
    cluster.api().post("/nodes/" + node + "/undrain", Map.of()).good();
    long job = order("/rebalance", Map.of("tables", List.of(TABLE)));
    // Whoever leads next goes on with it.
    cluster.manager().kill();
    cluster.manager().start();
    await(job, "done");
    assertThat(slots(node)).as("slots that it has again").isGreaterThan(SLOTS / 5);
    say("drained, filled again, manager killed");
    endWithoutError();
  }

  @Test
  void aMoveSaysWhyItIsHeldBackAndAnOperatorCanPreferSpeed() throws Exception {
    int from = cluster.id(cluster.node(1));
    int to = cluster.id(cluster.node(2));
    try (RespConnection client = TestCluster.connect(cluster.node(1), TABLE, "");
        RespConnection admin = TestCluster.connect(cluster.node(1), "default", "")) {
      // Enough log that the target needs a full sync.
      for (int key = 0; key < 12_000; key++) {
        assertThat(client.call("SET", "large" + key, "x".repeat(20_000))).isEqualTo(RespValue.OK);
      }
      assertThat(admin.call("CONFIG", "SET", "repl-copy-rate", "400kb")).isEqualTo(RespValue.OK);
      long job = order("/moves", Map.of("table", TABLE, "from", from, "to", to));
      TestCluster.await("the job names the limit", PATIENCE,
          () -> cluster.api().get("/jobs/" + job).good().get("heldBack").valueStream()
              .anyMatch(held -> held.get("nodeId").asInt() == from
                  && held.get("reason").asString().equals("rate-limit")));
      TestCluster.await("the copy yields to the writer", PATIENCE, () -> cores("copy") > 0);

      cluster.api().post("/jobs/" + job + "/priority", Map.of("priority", "speed")).good();
      TestCluster.await("only the copy is unlimited", PATIENCE,
          () -> cores("copy") == 0 && cores("export") > 0);
      cluster.manager().kill();
      cluster.manager().start();
      await(job, "running");
      assertThat(cluster.api().get("/jobs/" + job).good().get("priority").asString()).isEqualTo("speed");

      assertThat(admin.call("CONFIG", "SET", "repl-copy-rate", "0")).isEqualTo(RespValue.OK);
      await(job, "done");
      TestCluster.await("copies yield again", PATIENCE, () -> cores("copy") > 0);
    }
    endWithoutError();
  }

  private double cores(String work) {
    String series = "pika_background_limit_cores{work=\"" + work + "\"} ";
    return cluster.node(1).says("/metrics").lines().filter(line -> line.startsWith(series))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length()))).findFirst()
        .orElse(Double.NaN);
  }

  @Test
  @Soak
  void aMoveIsPausedAndTakenBack() throws Exception {
    int from = cluster.id(cluster.node(1));
    int to = cluster.id(cluster.node(2));
    long before = slots(from);
    // The target does not hear of the move, so it cannot be over before it is cancelled.
    wire.hold();
    long job = order("/moves", Map.of("table", TABLE, "from", from, "to", to));
    cluster.api().post("/jobs/" + job + "/pause", Map.of()).good();
    assertThat(cluster.api().get("/jobs/" + job).good().get("status").asString()).isEqualTo("paused");
    cluster.api().post("/jobs/" + job + "/cancel", Map.of()).good();
    wire.release();
    await(job, "cancelled");
    long after = slots(from);
    assertThat(after).as("slots that node 1 leads").isLessThanOrEqualTo(before);
    for (JsonNode range : cluster.table(TABLE).get("ranges")) {
      assertThat(range.get("replicas")).as("replicas of " + range).hasSize(1);
    }
    endWithoutError();
  }

  private void endWithoutError() throws Exception {
    for (SteadyWriter writer : writers) {
      writer.endsWithoutError();
    }
    assertAllThere();
  }

  private void say(String what) {
    System.out.println(what + "; longest waits of an INCR: "
        + writers.stream().map(writer -> writer.longestMs() + " ms").toList());
  }

  private long order(String path, Map<String, ?> body) {
    return cluster.api().post(path, body).good().get("id").asLong();
  }

  private void await(long job, String status) {
    TestCluster.await("job " + job + " is " + status, PATIENCE,
        () -> cluster.leader() != null
            && cluster.api().get("/jobs/" + job).good().get("status").asString().equals(status));
  }

  private long slots(int node) {
    return cluster.table(TABLE).get("ranges").valueStream()
        .filter(range -> range.get("leader").asInt() == node)
        .mapToInt(range -> range.get("to").asInt() - range.get("from").asInt() + 1).sum();
  }

  private void assertAllThere() throws Exception {
    for (Member node : cluster.nodes()) {
      try (RespConnection client = TestCluster.connect(node, TABLE, "")) {
        for (int key = 0; key < KEYS; key++) {
          assertThat(client.call("GET", "key" + key)).isEqualTo(RespValue.bulk("v" + key));
        }
      }
    }
  }
}
