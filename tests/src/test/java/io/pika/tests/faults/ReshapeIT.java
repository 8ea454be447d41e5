package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A table that was made with one replica gets three, under load: a node can be lost then. And it goes back to one. */
class ReshapeIT {
  private static final String TABLE = "shop";
  private static final int SLOTS = 16;
  private static final int KEYS = Sizes.of(400, 2_000);
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  private TestCluster cluster;

  @BeforeEach
  void start() {
    cluster = TestCluster.of(3).prepare();
    cluster.manager().set("heartbeat-interval", "500ms");
    cluster.startAll();
    cluster.createTable(TABLE, SLOTS, "");
    cluster.awaitTable(TABLE, "");
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void aTableInUseGetsReplicasAndGivesThemBack() throws Exception {
    try (RespConnection client = TestCluster.connect(cluster.node(1), TABLE, "")) {
      for (int key = 0; key < KEYS; key++) {
        assertThat(client.call("SET", "key" + key, "v" + key)).isEqualTo(RespValue.OK);
      }
    }
    try (SteadyWriter writer = new SteadyWriter(cluster.node(1), TABLE)) {
      reshape(Map.of("replicas", 3, "acks", "0"));
      writer.endsWithoutError();
    }
    for (JsonNode range : cluster.table(TABLE).get("ranges")) {
      assertThat(range.get("replicas")).hasSize(3);
      assertThat(range.path("learners")).isEmpty();
    }
    cluster.node(2).kill();
    assertAllThere(cluster.node(1), TABLE);
    cluster.node(2).start();
    assertAllThere(cluster.node(2), TABLE);
    try (SteadyWriter writer = new SteadyWriter(cluster.node(3), TABLE)) {
      reshape(Map.of("replicas", 1));
      writer.endsWithoutError();
    }
    for (JsonNode range : cluster.table(TABLE).get("ranges")) {
      assertThat(range.get("replicas")).hasSize(1);
    }
    assertAllThere(cluster.node(3), TABLE);
    for (Member node : cluster.nodes()) {
      TestCluster.await(node.name() + " has deleted what others have", PATIENCE,
          () -> log(node).contains("deleted the data of slots that moved to other nodes"));
    }
    assertAllThere(cluster.node(1), TABLE);
  }

  /** What a node that is lost for good had, another one gets. */
  @Test
  void aLostNodeIsReplaced() throws Exception {
    cluster.api().post("/tables", Map.of("name", "safe", "slots", SLOTS, "replicas", 2, "acks", "0")).good();
    cluster.awaitTable("safe", "");
    try (RespConnection client = TestCluster.connect(cluster.node(1), "safe", "")) {
      for (int key = 0; key < KEYS; key++) {
        assertThat(client.call("SET", "key" + key, "v" + key)).isEqualTo(RespValue.OK);
      }
      // Who is in step has what there was a report ago; this is about the newest.
      assertThat(client.call("WAIT", "1", "30000")).isEqualTo(new RespValue.Int(1));
    }
    awaitInStep();
    int lost = cluster.id(cluster.node(2));
    cluster.node(2).kill();
    TestCluster.await("nothing is led by node " + lost, PATIENCE, () -> ranges("safe").stream()
        .noneMatch(range -> range.get("leader").asInt() == lost));
    done(cluster.api().delete("/nodes/" + lost + "?force=true").good());
    for (JsonNode range : ranges("safe")) {
      assertThat(range.get("replicas")).hasSize(2);
      assertThat(range.get("replicas").valueStream().map(JsonNode::asInt)).doesNotContain(lost);
    }
    awaitInStep();
    cluster.node(3).kill();
    assertAllThere(cluster.node(1), "safe");
  }

  private static String log(Member node) {
    try {
      return Files.readString(node.dir().resolveSibling(node.name() + ".log"));
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    }
  }

  private List<JsonNode> ranges(String table) {
    return cluster.table(table).get("ranges").valueStream().toList();
  }

  private void awaitInStep() {
    TestCluster.await("followers are in step", PATIENCE, () -> ranges("safe").stream()
        .allMatch(range -> range.path("inStep").size() == range.get("replicas").size() - 1));
  }

  private void reshape(Map<String, ?> body) {
    done(cluster.api().put("/tables/" + TABLE + "/replication", body).good());
  }

  private void done(JsonNode job) {
    String path = "/jobs/" + job.get("id").asLong();
    TestCluster.await("the job is done", PATIENCE,
        () -> cluster.api().get(path).good().get("status").asString().equals("done"));
  }

  private static void assertAllThere(Member node, String table) {
    TestCluster.await("all keys can be read", PATIENCE, () -> {
      try (RespConnection client = TestCluster.connect(node, table, "")) {
        for (int key = 0; key < KEYS; key++) {
          RespValue value = client.call("GET", "key" + key);
          if (value.isError()) {
            return false;
          }
          assertThat(value).isEqualTo(RespValue.bulk("v" + key));
        }
        return true;
      } catch (IOException | IllegalStateException notYet) {
        return false;
      }
    });
  }
}
