package io.pika.tests.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.CrossSlot;
import io.pika.testkit.process.ClusterNetwork;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions over two writers are applied once and without an error, whichever connection or writer fails. */
class TransactionReplayIT {
  private static final String TABLE = "shop";

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(TransactionReplayIT::prepare);

  private final ServerlessCluster cluster = CLUSTER.get();
  private final ClusterNetwork network = cluster.processes().network();

  private static ServerlessCluster prepare() {
    return ServerlessCluster
        .prepare(TestCluster.of(0).node("node-1", "data,wal,storage").node("gateway-1", "gateway")
            .node("compute-1", "compute").node("compute-2", "compute").node("compute-3", "compute")
            .nodeSetting("wake-timeout", "100s").nodeSetting("request-timeout", "30s").breakableNetwork())
        .withDedicatedCompute();
  }

  /** The tags a and b are in slots 3 and 0 of four, so each writer has one. */
  @Test
  void transactionsSurviveLostRepliesAHandoverAndACrash() throws IOException {
    cluster.createTable(TABLE, Map.of("slots", 4));
    loseTheReplyOfARename();
    try (RepeatingClient multi = new RepeatingClient(cluster.connect(TABLE), TransactionReplayIT::multi);
        RepeatingClient script = new RepeatingClient(cluster.connect(TABLE), TransactionReplayIT::script)) {
      Runnable awaitProgress = () -> List.of(multi, script).forEach(RepeatingClient::awaitProgress);
      awaitProgress.run();
      Map<String, Integer> size = Map.of("writers", 2);
      cluster.api().put("/tables/shop/scaling", Map.of("min", size, "max", size)).good();
      ServerlessCluster.await("two writers", () -> writers().size() == 2);
      for (int i = 0; i < Sizes.of(6, 100); i++) {
        awaitProgress.run();
        network.disconnect(cluster.gateway(), writers().get(i % 2));
      }
      for (int i = 0; i < Sizes.of(1, 20); i++) {
        awaitProgress.run();
        cluster.awaitIdleCompute();
        cluster.pool().destroy(writers().get(i % 2));
      }
      awaitProgress.run();
    }
  }

  @Test
  void aGatewayForwardsTheTransactionsOfAClassicTable() throws IOException {
    cluster.processes().createTable("classic", 4, CrossSlot.ATOMIC);
    try (RespConnection client = cluster.connect("classic")) {
      multi(client, 1);
      script(client, 1);
    }
  }

  /** A second execution would find no such key. */
  private void loseTheReplyOfARename() throws IOException {
    try (RespConnection direct = TestCluster.connect(cluster.processes().node(1), TABLE, "");
        RespConnection client = cluster.connect(TABLE)) {
      direct.timeout(ServerlessCluster.TIMEOUT);
      client.call("SET", "a", "1");
      Member writer = writers().getFirst();
      network.holdReplies(cluster.gateway(), writer);
      client.send("RENAME", "a", "b");
      client.flush();
      Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
          .until(() -> direct.call("EXISTS", "b").number() == 1);
      network.disconnect(cluster.gateway(), writer);
      network.heal();
      assertThat(client.read().text()).isEqualTo("OK");
    }
  }

  private static void multi(RespConnection client, long round) throws IOException {
    client.call("MULTI");
    client.call("INCR", "{a}multi");
    client.call("INCR", "{b}multi");
    assertThat(client.call("EXEC").items()).containsExactly(new RespValue.Int(round),
        new RespValue.Int(round));
  }

  private static void script(RespConnection client, long round) throws IOException {
    assertThat(client.call("EVAL", "return {redis.call('incr', KEYS[1]), redis.call('incr', '{a}script')}",
        "1", "{b}script").items())
        .containsExactly(new RespValue.Int(round), new RespValue.Int(round));
  }

  private List<Member> writers() {
    return cluster.view(TABLE).path("compute").valueStream()
        .filter(node -> node.get("role").asString().equals("writer"))
        .map(node -> cluster.node(node.get("node").asInt()).orElseThrow()).toList();
  }
}
