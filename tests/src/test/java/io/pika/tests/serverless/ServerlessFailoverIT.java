package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.faults.HistoryLoad;
import io.pika.tests.serverless.ServerlessFaults.Fault;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A fixed, short list of faults in an encrypted cluster with the default compute class. {@link ServerlessHistoryIT} draws from all kinds. */
class ServerlessFailoverIT {
  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(
      () -> ServerlessFaults.prepareCluster().withEncryption());

  private final ServerlessCluster cluster = CLUSTER.get();

  @Test
  void losingAWalMemberAndAComputeNodeLosesNoWrite() throws Exception {
    String table = "acme/shop";
    Random random = new Random(Sizes.seed("ServerlessFailoverIT"));
    cluster.api().post("/tenants", Map.of("name", "acme", "password", TestCluster.passwordOf("acme"))).good();
    cluster.createTable(table, Map.of("slots", 4));
    ServerlessFaults faults = new ServerlessFaults(cluster, table, random);
    HistoryLoad load = new HistoryLoad(cluster.processes(), List.of(cluster.gateway()), table, random);
    try (load) {
      load.awaitWork();
      cluster.awaitRunsOn(table, "shared");
      Runnable restartWal = faults.inject(Fault.KILL_WAL_LEADER, faults.victim(Fault.KILL_WAL_LEADER));
      load.awaitWork();
      faults.victim(Fault.KILL_COMPUTE).kill();
      load.awaitWork();
      restartWal.run();
      cluster.awaitHealthyWal();
      load.awaitWork();
    }
    // The final reads come from storage, not from the node that took the writes.
    cluster.suspend(table);
    load.checkHistories("ServerlessFailoverIT");
  }

  @Test
  void aWriteIsNotAcknowledgedWithoutAWalQuorum() throws IOException {
    cluster.createTable("quorum");
    try (RespConnection client = cluster.connect("quorum")) {
      Replies.awaitSuccess(client, "SET", "key", "committed");
      Member leader = new ServerlessFaults(cluster, "quorum", new Random(0)).victim(Fault.KILL_WAL_LEADER);
      List<Member> followers = cluster.nodes(NodeRole.WAL).stream().filter(node -> !node.equals(leader))
          .toList();
      followers.forEach(node -> node.process().freeze());
      try {
        assertThat(client.call("SET", "key", "uncommitted")).isInstanceOf(RespValue.Err.class);
      } finally {
        followers.forEach(node -> node.process().thaw());
      }
      assertThat(Replies.awaitSuccess(client, "SET", "key", "again")).isEqualTo(RespValue.OK);
    }
    cluster.awaitHealthyWal();
  }
}
