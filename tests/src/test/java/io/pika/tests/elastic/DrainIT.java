package io.pika.tests.elastic;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Drains of compute nodes. The pool has two processes, so each drain has one possible target. */
class DrainIT {
  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(() -> {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(ServerlessCluster.smallLayout()
            .nodeSetting("wake-timeout", "100s").nodeSetting("request-timeout", "30s"))
        .withDedicatedCompute();
    // A frozen target must stall its handover, not fail it.
    cluster.processes().manager().set("compute-timeout", "60s");
    return cluster;
  });

  private final ServerlessCluster cluster = CLUSTER.get();

  @Test
  void aDrainUnderLoadSurvivesAManagerCrashDuringItsHandover() throws Exception {
    cluster.createTable("shop", Map.of("slots", 4));
    try (ExactLoad load = new ExactLoad(cluster, "shop")) {
      load.awaitProgress();
      cluster.awaitIdleCompute();
      int source = writer("shop");
      Member target = cluster.status().at("/pool/nodes").valueStream()
          .filter(node -> node.get("state").asString().equals("idle"))
          .map(node -> cluster.processes().node(node.get("name").asString())).findFirst().orElseThrow();
      target.process().freeze();
      AdminApi.Answer drain = drain(source);
      await("the handover waits for its target",
          () -> cluster.view("shop").at("/handover/stage").asString("").equals("warming"));
      cluster.processes().manager().kill();
      target.process().thaw();
      load.awaitProgress();
      cluster.processes().manager().start();
      await("the manager leads", () -> cluster.api().get("/serverless").isGood());
      cluster.awaitJob(drain);
      load.awaitProgress();
      assertThat(cluster.compute("shop")).contains(target);
      assertThat(cluster.node(source)).isEmpty();
    }
  }

  @Test
  void aDrainReturnsATableToTheProcessThatServesItsTenantsOtherTable() throws Exception {
    cluster.api().post("/tenants", Map.of("name", "acme", "password", "acme-secret")).good();
    try (RespConnection orders = create("acme/orders"); RespConnection carts = create("acme/carts")) {
      assertThat(List.of(increment(orders), increment(carts))).containsOnly(1L);
      int shared = writer("acme%2Fcarts");
      cluster.api().post("/tables/acme%2Forders/relocate", Map.of()).good();
      await("the table has moved", () -> writer("acme%2Forders") != shared);
      assertThat(List.of(increment(orders), increment(carts))).containsOnly(2L);
      cluster.awaitJob(drain(writer("acme%2Forders")));
      assertThat(List.of(increment(orders), increment(carts))).containsOnly(3L);
      assertThat(writer("acme%2Forders")).isEqualTo(shared);
    }
    List.of("acme%2Forders", "acme%2Fcarts").forEach(cluster::dropTable);
  }

  private RespConnection create(String table) throws IOException {
    cluster.awaitJob(cluster.api().post("/tables", Map.of("name", table, "serverless", true)));
    RespConnection client = cluster.gateway().connect();
    client.timeout(ServerlessCluster.TIMEOUT);
    Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .until(() -> client.call("AUTH", table, "acme-secret").equals(RespValue.OK));
    return client;
  }

  private static long increment(RespConnection client) throws IOException {
    return client.call("INCR", "counter").number();
  }

  private AdminApi.Answer drain(int node) {
    return cluster.api().post("/nodes/" + node + "/drain", Map.of());
  }

  private int writer(String table) {
    return cluster.view(table).get("computeNode").asInt();
  }
}
