package io.pika.tests.tenant;

import static io.pika.testkit.process.ServerlessCluster.await;
import static io.pika.tests.tenant.TenantCluster.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LostManagerIT {
  /** Nothing is uploaded by time, so writes are only in the WAL. */
  @RegisterExtension static final TenantCluster CLUSTER = new TenantCluster(() -> ServerlessCluster
      .prepare(TenantCluster.layout().nodeSetting("upload-interval", "1h")).withDedicatedCompute()
      .withEncryption());

  private final ServerlessCluster cluster = CLUSTER.get();
  private final Member manager = cluster.processes().manager();
  private final Member server = cluster.processes().node(1);

  @Test
  void restoreLosesNoAcknowledgedWrite() throws IOException {
    Path journal = manager.dir().resolve("journal");
    await("the first backup exists", this::hasBackup);
    byte[] oldCopy = Files.readAllBytes(journal);
    String token = cluster.api().post("/tokens", Map.of("name", "ci", "role", "viewer")).good().get("token")
        .asString();
    CLUSTER.createTenant("acme");
    call(CLUSTER.connect("acme"), "SET first 1");
    // These follow the backup of the tenant's key, and only the nodes know of them.
    cluster.createTable("dropped");
    int droppedId = cluster.api().get("/tables/dropped").good().get("id").asInt();
    cluster.dropTable("dropped");
    cluster.processes().createTable("classic", 1, "");
    try (RespConnection classic = TestCluster.connect(server, "classic", "")) {
      call(classic, "SET key classic");
    }
    call(CLUSTER.connect("acme"), "SELECT 1", "ACL SETUSER ann on nopass", "SET last 2");
    manager.kill();

    refuseOldCopy(journal, oldCopy);
    TestCluster.delete(manager.dir());
    server.launch();
    assertThat(new MetaCommand(manager).run(0, "restore", "-", "120", "REFUSE"))
        .contains("read the backup of", "restored cluster");
    cluster.startAll();

    RespConnection client = CLUSTER.connect("acme");
    assertThat(call(client, "INCR first").number()).isEqualTo(2);
    assertThat(call(client, "SELECT 1", "INCR last").number()).isEqualTo(3);
    assertThat(call(client, "ACL USERS")).asString().contains("ann");
    cluster.processes().awaitTable("classic", "");
    try (RespConnection classic = TestCluster.connect(server, "classic", "")) {
      assertThat(call(classic, "GET key").text()).isEqualTo("classic");
    }
    for (String each : List.of(token, cluster.processes().adminToken())) {
      assertThat(cluster.processes().api(each).get("/tables").isGood()).isTrue();
    }
    cluster.createTable("new");
    assertThat(cluster.api().get("/tables/new").good().get("id").asInt()).isGreaterThan(droppedId + 2);
  }

  /** Leaves the manager and the server stopped. */
  private void refuseOldCopy(Path journal, byte[] oldCopy) throws IOException {
    server.kill();
    Files.write(journal, oldCopy);
    manager.start();
    server.launch("--accept-restored-manager");
    assertThat(server.process().awaitExit(ServerlessCluster.TIMEOUT)).isNotZero();
    assertThat(server.process().log()).contains("cannot accept old metadata", "pika meta restore");
    manager.kill();
  }

  private boolean hasBackup() {
    String id = cluster.api().get("/cluster").good().get("clusterId").asString();
    return Files.exists(cluster.objectDirectory().resolve(id + "/manager/metadata"));
  }
}
