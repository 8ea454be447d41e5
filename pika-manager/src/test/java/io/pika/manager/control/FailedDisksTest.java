package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.disk.DiskProbe;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.rpc.TableReplicas;
import io.pika.core.rpc.TableUpload;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work leaves a node whose disk is stalled or full, but only for a node whose disk works. */
class FailedDisksTest {
  private static void fail(ServerlessSim.Node node, String fault) {
    node.diskFull = fault.equals("full");
    node.diskStalledMs = fault.equals("stalled") ? DiskProbe.STALLED_MS : 0;
  }

  @ParameterizedTest
  @ValueSource(strings = {"stalled", "full"})
  void aWriterFailsOver(String fault) throws Exception {
    try (ServerlessSim sim = new ServerlessSim()) {
      sim.startServers();
      int table = sim.create("shop");
      sim.fillPool(1);
      int writer = sim.activate(table);
      sim.node(sim.start(NodeRole.COMPUTE)).diskStalledMs = DiskProbe.SLOW_MS;
      sim.run(1000);

      fail(sim.node(writer), fault);
      sim.run(5000);
      assertThat(sim.table(table).computeNode()).isEqualTo(writer);

      int spare = sim.start(NodeRole.COMPUTE);
      sim.run(1000);
      assertThat(sim.table(table).computeNode()).isEqualTo(spare);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"stalled", "full"})
  void anotherStorageServerTakesOver(String fault) throws Exception {
    try (ServerlessSim sim = new ServerlessSim()) {
      sim.startServers();
      int table = sim.create("shop");
      int owner = sim.table(table).asServerless().storage().node();
      sim.nodes.values().forEach(node -> node.diskStalledMs = DiskProbe.SLOW_MS);
      sim.run(1000);

      sim.nodes.values().forEach(node -> fail(node, fault));
      sim.run(5000);
      assertThat(sim.table(table).asServerless().storage().node()).isEqualTo(owner);

      int other = owner % 3 + 1;
      fail(sim.node(other), "none");
      sim.run(1000);
      assertThat(sim.table(table).asServerless().storage().node()).isEqualTo(other);
    }
  }

  @Test
  void historyThatExpiresInAFullStoreStaysExpiredForTheNextServer() throws Exception {
    try (ServerlessSim sim = new ServerlessSim()) {
      sim.startServers();
      int table = sim.create("shop");
      int owner = sim.table(table).asServerless().storage().node();
      sim.node(owner).storage = asking(table, 20);
      sim.node(owner % 3 + 1).storage = asking(table, 30);
      sim.run(1000);
      sim.node(owner).storage = asking(table, 10);
      sim.node(owner % 3 + 1).storage = StorageStatus.getDefaultInstance();
      sim.run(1000);

      sim.restartManager();
      sim.kill(owner);
      sim.run(40_000);

      Serverless published = Objects
          .requireNonNull(Objects.requireNonNull(sim.topology.table(table)).serverless());
      assertThat(published.storage().node()).isNotEqualTo(owner);
      assertThat(published.historyFromMs()).isEqualTo(20);
    }
  }

  private static StorageStatus asking(int table, long historyFromMs) {
    return StorageStatus.newBuilder()
        .addTables(TableUpload.newBuilder().setTable(table).setHistoryFromMs(historyFromMs))
        .build();
  }

  @Test
  void aStalledLeaderLosesItsLeaseIfAnotherReplicaCanLead() {
    NodeReports reports = new NodeReports(() -> 0,
        new NodeReports.Silence(Duration.ofSeconds(2), Duration.ofSeconds(6), Duration.ofSeconds(30)), 0);
    reports.heard(2, replica(7, DiskProbe.SLOW_MS));
    reports.heard(3, replica(8, 0));
    assertThat(reports.heard(1, replica(7, DiskProbe.STALLED_MS)).renews()).isTrue();

    reports.heard(2, replica(7, 0));
    assertThat(reports.heard(1, replica(7, DiskProbe.STALLED_MS)).renews()).isFalse();
    assertThat(reports.heard(1, replica(7, DiskProbe.SLOW_MS)).renews()).isTrue();
  }

  private static HeartbeatRequest replica(int table, int stalledMs) {
    return HeartbeatRequest.newBuilder().setDiskStalledMs(stalledMs)
        .addReplicas(TableReplicas.newBuilder().setTable(table)).build();
  }
}
