package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Pipelines of an ACL user on tables that wait for a majority, at the leader and through the other nodes. */
class ReplicatedFastPathIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<String> LOGS = List.of("binlog", "raft");
  private static final int PIPELINE = 16;
  private static final String METRIC = "pika_commands_in_streaks_total ";

  @Test
  void pipelinesTakeTheFastPathAndAreAnsweredOnlyWithAMajority() throws IOException {
    try (TestCluster cluster = TestCluster.of(3).start()) {
      for (String log : LOGS) {
        cluster.api()
            .post("/tables", Map.of("name", log, "slots", 1, "replicas", 3, "acks", "majority", "log", log))
            .good();
        cluster.awaitTable(log, "");
        try (RespConnection owner = TestCluster.connect(cluster.node(1), log, "")) {
          assertThat(owner.call("ACL", "SETUSER", "ann", "on", "nopass", "~a*", "+@all"))
              .isEqualTo(RespValue.OK);
        }
        for (Member node : cluster.nodes()) {
          TestCluster.await("a pipeline on the fast path of " + node.name(), TIMEOUT,
              () -> runsFast(node, log));
        }
        checkWithoutFollowers(cluster, log);
      }
    }
  }

  private static long fastCommands(Member node) {
    return node.says("/metrics").lines().filter(line -> line.startsWith(METRIC))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(METRIC.length()))).sum();
  }

  /** False while the node does not know the user, or the followers are not in sync. */
  private static boolean runsFast(Member node, String table) {
    long before = fastCommands(node);
    try (RespConnection client = node.connect()) {
      if (client.call("AUTH", "ann@" + table, "secret").isError()) {
        return false;
      }
      List<RespValue> replies = pipeline(client, "SET", "b", "denied");
      assertThat(replies.getLast().text()).startsWith("NOPERM");
      return replies.subList(0, PIPELINE).stream().noneMatch(RespValue::isError)
          && fastCommands(node) == before + PIPELINE;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<RespValue> pipeline(RespConnection client, String... last) throws IOException {
    for (int i = 0; i < PIPELINE; i++) {
      client.send("SET", "a", "v" + i);
    }
    client.send(last);
    client.flush();
    List<RespValue> replies = new ArrayList<>();
    while (replies.size() <= PIPELINE) {
      replies.add(client.read());
    }
    return replies;
  }

  private static void checkWithoutFollowers(TestCluster cluster, String table) throws IOException {
    int id = cluster.table(table).get("ranges").get(0).get("leader").asInt();
    Member leader = cluster.nodes().stream().filter(node -> cluster.id(node) == id).findFirst().orElseThrow();
    List<Member> followers = cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
    try (RespConnection client = TestCluster.connect(leader, table, "")) {
      followers.forEach(node -> node.process().freeze());
      assertThat(pipeline(client, "GET", "a")).as(table).allMatch(RespValue::isError);
    } finally {
      followers.forEach(node -> node.process().thaw());
    }
    TestCluster.await("all nodes are up", TIMEOUT,
        () -> cluster.nodes().stream().allMatch(node -> runsFast(node, table)));
  }
}
