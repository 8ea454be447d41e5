package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Two of three WAL servers lose their disks. Only a suspend uploads a table, and the storage server keeps running with its caches. */
class WalRecoveryIT {
  private static final String RECOVERY = "/wal-groups/1/recovery";

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(
      () -> ServerlessCluster.prepare(ServerlessCluster.layout().node("node-1", "wal").node("node-2", "wal")
          .node("node-3", "wal").node("gateway-1", "gateway,storage").nodeSetting("upload-interval", "10m"))
          .withDedicatedCompute());

  private final ServerlessCluster cluster = CLUSTER.get();

  @Test
  void tablesContinueFromTheSurvivorOrTheObjectStoreWhicheverHasMore() throws IOException {
    Member survivor = cluster.processes().node("node-1");
    Member emptied = cluster.processes().node("node-2");
    Member replaced = cluster.processes().node("node-3");
    cluster.createTable("active");
    cluster.createTable("uploaded");
    try (RespConnection active = cluster.connect("active");
        RespConnection uploaded = cluster.connect("uploaded")) {
      assertThat(active.call("SET", "key", "kept")).isEqualTo(RespValue.OK);
      ServerlessCluster.await("the survivor has the write", () -> retainsRecords(survivor));
      survivor.kill();
      Replies.awaitSuccess(active, "SET", "key", "lost");
      Replies.awaitSuccess(uploaded, "SET", "key", "stored");
      cluster.suspend("uploaded");
      // A branch waits for the upload.
      cluster.awaitJob(cluster.api().post("/tables/uploaded/branches", Map.of("name", "branch")));

      emptied.kill();
      replaced.kill();
      TestCluster.delete(emptied.dir().resolve("wal"));
      TestCluster.delete(replaced.dir());
      survivor.launch();
      emptied.launch();
      replaced.launch();
      ServerlessCluster.await("the group can be recovered",
          () -> cluster.api().get(RECOVERY).good().get("canRecover").asBoolean());
      JsonNode report = cluster.api().post(RECOVERY, Map.of()).good();

      assertThat(report.get("tables").valueStream().map(JsonNode::asString)).contains("active");
      assertThat(Replies.awaitSuccess(active, "GET", "key")).isEqualTo(RespValue.bulk("kept"));
      assertThat(Replies.awaitSuccess(uploaded, "GET", "key")).isEqualTo(RespValue.bulk("stored"));
      Replies.awaitSuccess(uploaded, "SET", "key", "after");
      cluster.suspend("uploaded");
      assertThat(Replies.awaitSuccess(uploaded, "GET", "key")).isEqualTo(RespValue.bulk("after"));
    }
    cluster.awaitHealthyWal();
    assertThat(cluster.status().at("/walGroups/0/voters")).hasSize(3);
  }

  private static boolean retainsRecords(Member server) {
    return server.says("/metrics").lines()
        .anyMatch(line -> line.startsWith("pika_wal_member_retained_bytes") && !line.endsWith(" 0.0"));
  }
}
