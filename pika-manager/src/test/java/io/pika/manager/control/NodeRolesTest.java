package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.core.model.SlotRange;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.rpc.TableUpload;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class NodeRolesTest {
  private ServerlessSim sim;

  @BeforeEach
  void open() throws Exception {
    sim = new ServerlessSim();
  }

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void classicTablesUseDataNodesOnly() throws Exception {
    int gateway = sim.start(NodeRole.GATEWAY);
    Request create = new JobRequest.CreateTable("classic", 8, "", Origin.MANAGER);
    assertThat(sim.refused(create).code()).isEqualTo("no_data_nodes");
    int data = sim.start(NodeRole.DATA);
    sim.start(NodeRole.COMPUTE);
    int table = sim.job(sim.accepted(create)).subject();
    sim.run(2000);
    assertThat(sim.table(table).ranges()).extracting(SlotRange::leader).containsExactly(data);
    sim.setRoles(data, NodeRole.GATEWAY);
    assertThat(sim.refused(sim.registration(sim.node(data))).message()).contains("cannot drop the data role");

    sim.setRoles(data, NodeRole.DATA);
    sim.kill(gateway);
    sim.accepted(new JobRequest.DropTable(table, Origin.MANAGER));
    sim.run(7000);
    assertThat(sim.state().table(table)).isNull();
  }

  @Test
  void creationNamesWhatIsMissing() throws Exception {
    for (int i = 0; i < 3; i++) {
      assertThat(sim.refused(sim.creation("shop")).code()).isEqualTo("no_wal_group");
      assertThat(sim.provisioner.target).isZero();
      sim.start(NodeRole.WAL);
    }
    sim.run(100);
    assertThat(sim.refused(sim.creation("shop")).code()).isEqualTo("no_storage_server");
    sim.node(sim.start(NodeRole.STORAGE)).storage = StorageStatus.newBuilder().setError("no such bucket")
        .build();
    sim.run(500);
    assertThat(sim.refused(sim.creation("shop")).message()).contains("no such bucket");
    int healthy = sim.start(NodeRole.STORAGE);
    assertThat(sim.table(sim.create("shop")).asServerless().storage().node()).isEqualTo(healthy);
  }

  @Test
  void aLongDeadWalMemberIsReplacedInAZoneOfItsOwn() throws Exception {
    for (String zone : List.of("a", "b", "c", "a", "c")) {
      sim.start(sim.newNode("wal-" + sim.nodes.size(), zone, NodeRole.WAL));
    }
    sim.kill(3);
    sim.run(20_000);
    assertThat(sim.walMembers()).containsExactly(1, 2, 3);
    sim.run(11_000);
    assertThat(sim.topology.config().walGroups())
        .containsExactly(new WalGroup(1, List.of(1, 2, 3), List.of(1, 2, 5)));
  }

  @Test
  void drainedWalMembersLeaveOneAtATime() throws Exception {
    sim.startServers();
    assertThat(sim.refused(drain(1)).message()).contains("WAL group 1");
    int shop = sim.create("shop");
    sim.start(NodeRole.WAL);
    sim.start(NodeRole.WAL);
    sim.raftReconfigures = false;
    long job = sim.accepted(drain(1));
    sim.accepted(drain(2));
    sim.run(5000);
    assertThat(sim.walMembers()).containsExactly(4, 2, 3);
    assertThat(sim.term().controller().waiting(job)).contains("WAL group 1");

    sim.raftReconfigures = true;
    sim.run(3000);
    assertThat(sim.walMembers()).containsExactly(4, 5, 3);
    assertThat(sim.table(shop).asServerless().storage().node()).isEqualTo(3);
    assertThat(sim.state().runningJobs()).isEmpty();
  }

  @Test
  void aDrainWaitsWhileTheWalLeaderDoesNotKnowItsVoters() throws Exception {
    sim.startServers();
    sim.start(NodeRole.WAL);
    sim.raftReconfigures = false;
    long job = sim.accepted(drain(1));
    sim.run(5000);
    sim.reportsVoters = false;
    sim.run(3000);
    assertThat(sim.term().controller().waiting(job)).contains("WAL group 1");
  }

  @Test
  void aRemovedWalMemberIsReplacedOnceANodeJoins() throws Exception {
    sim.startServers();
    sim.kill(2);
    sim.kill(3);
    sim.run(7000);
    Request remove = new Request.Recorded(new JobRequest.RemoveNode(3, Request.Loss.REFUSED, Origin.MANAGER),
        Request.Author.MANAGER);
    assertThat(sim.refused(remove).code()).isEqualTo("wal_quorum");
    sim.start(sim.node(2));
    sim.run(1000);
    sim.accepted(remove);
    sim.run(1000);
    assertThat(sim.state().node(3)).isNull();

    sim.start(NodeRole.WAL);
    sim.run(100);
    assertThat(sim.walMembers()).containsExactly(1, 2, 4);
  }

  @Test
  void onlyOneMemberMayDropTheWalRole() throws Exception {
    sim.startServers();
    sim.setRoles(1, NodeRole.STORAGE);
    sim.start(sim.node(1));
    sim.setRoles(2, NodeRole.STORAGE);
    assertThat(sim.refused(sim.registration(sim.node(2))).message()).contains("would lose its quorum");
  }

  @Test
  void aWipedServerTakesOverFromItsOldIdentity() throws Exception {
    sim.startServers();
    int shop = sim.create("shop");
    sim.kill(1);
    sim.start(sim.newNode(sim.node(1).info.host(), "", NodeRole.WAL, NodeRole.STORAGE));
    sim.run(1000);
    assertThat(sim.walMembers()).containsExactly(4, 2, 3);
    assertThat(sim.table(shop).asServerless().storage().generation()).isEqualTo(2);
  }

  @Test
  void aRestartWaitsForTheOtherWalMembers() throws Exception {
    sim.startServers();
    sim.kill(3);
    sim.run(3000);
    long job = sim.accepted(new JobRequest.RestartNode(1, Origin.MANAGER));
    sim.run(1000);
    assertThat(sim.term().controller().waiting(job)).contains("WAL group 1");
    assertThat(sim.node(1).toldToEnd).isFalse();

    sim.start(sim.node(3));
    sim.run(1000);
    assertThat(sim.node(1).toldToEnd).isTrue();
    sim.start(sim.node(1));
    sim.run(1000);
    assertThat(sim.job(job).status()).isEqualTo(JobStatus.DONE);
  }

  @Test
  void aDropWaitsUntilALiveStorageServerHasDeletedTheObjects() throws Exception {
    sim.startServers();
    int compute = sim.start(NodeRole.COMPUTE);
    int shop = sim.create("shop");
    sim.activate(shop);
    sim.kill(1);
    sim.node(2).storage = StorageStatus.newBuilder()
        .addTables(TableUpload.newBuilder().setTable(shop).setError("throttled")).build();
    long job = sim.accepted(new JobRequest.DropTable(shop, Origin.MANAGER));
    assertThat(sim.state().node(compute)).isNull();
    sim.run(10_000);
    assertThat(sim.term().controller().waiting(job)).contains("storage server 2", "throttled");

    sim.node(2).storage = StorageStatus.getDefaultInstance();
    sim.run(500);
    assertThat(sim.job(job).status()).isEqualTo(JobStatus.DONE);
    assertThat(sim.state().serverless().count()).isZero();
  }

  private static Request drain(int node) {
    return new JobRequest.DrainNode(node, List.of(), Origin.MANAGER);
  }
}
