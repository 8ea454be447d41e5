package io.pika.tests.elastic;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** A real load ramp. The window is short, and the unit so small that one client on a busy machine outgrows the largest node. */
class AutoscalingIT {
  private static final String TABLE = "shop";
  private static final String SCALING = "/tables/shop/scaling";
  private static final int PIPELINE = 100;

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(AutoscalingIT::prepare);

  private final ServerlessCluster cluster = CLUSTER.get();

  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(TestCluster.of(0).node("node-1", "gateway,wal,storage").node("compute-1", "compute")
            .node("compute-2", "compute").node("compute-3", "compute").node("compute-4", "compute")
            .nodeSetting("wake-timeout", "60s")
            .nodeSetting("request-timeout", "15s").nodeSetting("unit-millicores", "10"))
        .withDedicatedCompute();
    cluster.processes().manager().set("autoscale-window", "8s");
    return cluster;
  }

  @Test
  void aLoadRampTakesATableFromZeroToSeveralNodesAndBack() throws IOException {
    cluster.createTable(TABLE, Map.of("slots", 4));
    cluster.api()
        .put(SCALING,
            Map.of("min", Map.of("units", 0.5), "max", Map.of("units", 2, "readers", 1)))
        .good();
    assertThat(cluster.state(TABLE)).isEqualTo("suspended");

    try (RespConnection idle = cluster.connect(TABLE)) {
      idle.call("RPUSH", "list", "a", "b", "c");
      try (RepeatingClient reads = new RepeatingClient(cluster.connect(TABLE), (client, _) -> read(client))) {
        awaitNodes("reader", 1, reads);
        await("a node throttles", this::hasThrottled);
        await("the connections are counted", () -> scaling().at("/load/connections").asInt() == 2);
      }
      try (RepeatingClient writes = new RepeatingClient(cluster.connect(TABLE), AutoscalingIT::increment)) {
        // Not earlier: in units this small, a new process's warm-up alone would start a spread and use up the pool.
        writes.awaitProgress();
        cluster.api().put(SCALING, Map.of("max", Map.of("writers", 2))).good();
        awaitNodes("writer", 2, writes);
        awaitNodes("reader", 0, writes);
      }
      cluster.api().put("/tables/shop/suspend-after", Map.of("suspendAfter", "2s")).good();
      cluster.awaitState(TABLE, "suspended");
      assertThat(cluster.view(TABLE).path("compute")).isEmpty();
      assertThat(scaling().get("desired")).isEqualTo(scaling().get("min"));
      await("the timeline has the suspend", () -> timeline().contains("table shop is suspended"));
      assertThat(timeline())
          .anyMatch(text -> text.matches("table shop scales from 0.5 to .* units.*: CPU demand .*"))
          .anyMatch(text -> text.contains("from 0 to 1 reader"))
          .anyMatch(text -> text.contains("from 1 to 0 readers"))
          .anyMatch(text -> text.contains("from 1 to 2 writers"))
          .anyMatch(text -> text.startsWith("table shop moved"));
      await("capacity is metered",
          () -> cluster.api().get("/usage").good().at("/total/capacityUnitSeconds").asDouble() > 0);
      cluster.awaitIdleCompute();
      assertThat(idle.call("LLEN", "list").number()).isEqualTo(3);
    }
  }

  private void awaitNodes(String role, int count, RepeatingClient load) {
    await("the table has " + count + " ready nodes with the role " + role, () -> {
      load.awaitProgress();
      return cluster.view(TABLE).path("compute").valueStream()
          .filter(node -> node.get("role").asString().equals(role) && node.get("ready").asBoolean())
          .count() == count;
    });
    load.awaitProgress();
  }

  private boolean hasThrottled() {
    return cluster.nodes(NodeRole.COMPUTE).stream().flatMap(node -> node.says("/metrics").lines())
        .anyMatch(line -> line.matches("pika_compute_throttled_requests_total.* [1-9].*"));
  }

  private JsonNode scaling() {
    return cluster.api().get(SCALING).good();
  }

  private List<String> timeline() {
    return cluster.api().get("/occurrences?limit=1000").good().findValuesAsString("text");
  }

  private static void read(RespConnection client) throws IOException {
    for (int i = 0; i < PIPELINE; i++) {
      client.send("LRANGE", "list", "0", "-1");
    }
    client.flush();
    for (int i = 0; i < PIPELINE; i++) {
      assertThat(client.read().items()).hasSize(3);
    }
  }

  private static void increment(RespConnection client, long round) throws IOException {
    for (int i = 0; i < PIPELINE; i++) {
      client.send("HINCRBY", "counter" + i, "rounds", "1");
    }
    client.flush();
    for (int i = 0; i < PIPELINE; i++) {
      assertThat(client.read().number()).isEqualTo(round);
    }
  }
}
