package io.pika.tests.faults;

import static io.pika.testkit.process.ServerlessCluster.TIMEOUT;
import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** SIGTERM and /ready, as systemd and Kubernetes use them. The shutdown timeout is an hour, so a node that waits in vain fails the test. */
class ShutdownIT {
  private static final String MAJORITY = "majority";
  private static final String ASYNC = "async";
  private static final String SERVERLESS = "serverless";

  private final ServerlessCluster serverless = ServerlessCluster
      .prepare(ServerlessCluster.layout().nodeSetting("shutdown-timeout", "1h").nodeSetting("acks-timeout",
          "10s"))
      .withDedicatedCompute();
  private final TestCluster cluster = serverless.processes();
  private final List<Member> nodes = serverless.nodes(NodeRole.DATA);

  @Test
  void sigtermFailsNoRequestAtOtherNodesAndNeverWaitsInVain() throws Exception {
    try {
      serverless.startAll().createTable(SERVERLESS);
      createTable(MAJORITY, 3, "majority");
      createTable(ASYNC, 2, "0");
      for (Member node : nodes) {
        restartUnderLoad(node);
      }
      stopComputeUnderLoad();
      stopAllNodesAtOnce();
      startAloneAndStopWithoutManager(nodes.getFirst());
    } catch (Exception | AssertionError failure) {
      System.out.println(cluster.logs());
      throw failure;
    } finally {
      serverless.close();
    }
  }

  private void createTable(String name, int replicas, String acks) {
    serverless.awaitJob(
        cluster.api().post("/tables", Map.of("name", name, "slots", 8, "replicas", replicas, "acks", acks)));
  }

  private void restartUnderLoad(Member node) throws Exception {
    int id = cluster.id(node);
    List<Member> others = nodes.stream().filter(other -> !other.equals(node)).toList();
    assertThat(ranges()).anyMatch(range -> range.get("leader").asInt() == id);
    try (StrictLoad first = new StrictLoad(others.getFirst(), MAJORITY, node.name());
        StrictLoad second = new StrictLoad(others.getLast(), MAJORITY, node.name());
        StrictLoad async = new StrictLoad(serverless.gateway(), ASYNC, node.name());
        StrictLoad wal = new StrictLoad(serverless.gateway(), SERVERLESS, node.name())) {
      terminate(List.of(node));
      assertThat(ranges()).noneMatch(range -> range.get("leader").asInt() == id);
      for (StrictLoad load : List.of(first, second, async, wal)) {
        load.verify();
      }
    }
    startUntilReady(node);
    assertThat(cluster.table(MAJORITY).get("ranges").valueStream())
        .allMatch(range -> range.get("inStep").valueStream().anyMatch(follower -> follower.asInt() == id));
  }

  private Stream<JsonNode> ranges() {
    return Stream.of(MAJORITY, ASYNC).flatMap(table -> cluster.table(table).get("ranges").valueStream());
  }

  private void stopComputeUnderLoad() throws Exception {
    serverless.awaitIdleCompute();
    serverless.pool().stopRefilling();
    try (StrictLoad load = new StrictLoad(serverless.gateway(), SERVERLESS, "compute")) {
      terminate(List.of(serverless.compute(SERVERLESS).orElseThrow()));
      // A target that prewarms too slowly is released, and the table then needs a new process.
      serverless.pool().startRefilling();
      load.verify();
    }
    serverless.awaitIdleCompute();
    serverless.pool().stopRefilling();
  }

  private void stopAllNodesAtOnce() {
    terminate(cluster.nodes().stream().filter(Member::isAlive).toList());
  }

  private void startAloneAndStopWithoutManager(Member node) {
    startUntilReady(node);
    cluster.manager().kill();
    terminate(List.of(node));
  }

  private static void startUntilReady(Member node) {
    node.start();
    await(node.name() + " is ready", () -> node.says("/ready").contains("\"ready\":true"));
  }

  private static void terminate(List<Member> members) {
    members.forEach(member -> ProcessHandle.of(member.process().pid()).ifPresent(ProcessHandle::destroy));
    members.forEach(member -> member.process().awaitExit(TIMEOUT));
  }
}
