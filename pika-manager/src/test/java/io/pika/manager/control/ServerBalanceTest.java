package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.core.model.WalGroup;
import io.pika.manager.monitoring.status.ServerlessAlerts;
import io.pika.manager.monitoring.status.ServerlessStatus;
import io.pika.manager.monitoring.status.WalGroupHealth;
import io.pika.manager.plan.Alert;
import io.pika.manager.state.request.PlacementRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** WAL groups and awake tables follow the servers. The setting is one WAL group for three servers. */
final class ServerBalanceTest {
  private ServerlessSim sim;

  @BeforeEach
  void start() throws Exception {
    sim = new ServerlessSim();
  }

  @AfterEach
  void stop() {
    sim.close();
  }

  private List<WalGroup> groups() {
    return sim.state().config().walGroups();
  }

  private int walServer(String host, String zone) throws Exception {
    return sim.start(sim.newNode(host, zone, NodeRole.WAL));
  }

  @Test
  void addedServersGetGroupsOfTheirOwn() throws Exception {
    sim.startServers();
    sim.startServers();
    sim.run(60_000);

    assertThat(groups()).flatExtracting(WalGroup::members).containsExactlyInAnyOrder(1, 2, 3, 4, 5, 6);
  }

  @Test
  void membersAndLeadersEvenOutAndThenStay() throws Exception {
    sim.startServers();
    for (int id = 2; id <= 4; id++) {
      sim.accepted(new PlacementRequest.PutWalGroup(new WalGroup(id, List.of(1, 2, 3), List.of(1, 2, 3))));
    }
    walServer("fourth", "");
    sim.run(25_000);
    assertThat(groups()).as("nothing moves during a rolling restart").flatExtracting(WalGroup::members)
        .doesNotContain(4);

    sim.run(90_000);
    List<WalGroup> balanced = groups();
    assertThat(balanced).flatExtracting(WalGroup::members).containsExactlyInAnyOrder(1, 1, 1, 2, 2, 2, 3, 3,
        3, 4, 4, 4);
    assertThat(ServerlessStatus.of(sim.term()).walGroups()).extracting(WalGroupHealth::leader)
        .containsExactlyInAnyOrder(1, 2, 3, 4);
    sim.run(30_000);
    assertThat(groups()).isEqualTo(balanced);
  }

  @Test
  void membersLeaveASharedMachineAndThenASharedZone() throws Exception {
    walServer("a", "one");
    walServer("a", "one");
    walServer("b", "two");
    sim.run(1000);
    assertThat(ServerlessAlerts.ofSharedMachines(sim.state())).extracting(Alert::code)
        .containsExactly(Alert.Code.WAL_SAME_MACHINE);

    int sameZone = walServer("c", "one");
    sim.run(40_000);
    assertThat(sim.walMembers()).contains(3, sameZone);
    assertThat(ServerlessAlerts.ofSharedMachines(sim.state())).isEmpty();

    int thirdZone = walServer("d", "three");
    sim.run(40_000);
    assertThat(sim.walMembers()).contains(3, thirdZone);
  }

  @Test
  void nothingMovesWhileAMemberDoesNotVote() throws Exception {
    walServer("a", "");
    walServer("a", "");
    walServer("b", "");
    sim.run(1000);
    sim.raftReconfigures = false;
    sim.voters.put(1, List.of(1, 2));
    walServer("c", "");
    sim.run(60_000);

    assertThat(sim.walMembers()).containsExactlyInAnyOrder(1, 2, 3);
  }

  @Test
  void aReturningStorageServerGetsItsShareOfAwakeTablesOnly() throws Exception {
    for (int i = 0; i < 3; i++) {
      sim.start(NodeRole.WAL);
    }
    int first = sim.start(NodeRole.STORAGE);
    sim.run(1000);
    sim.createTenant("acme");
    sim.fillPool(1);
    for (int i = 0; i < 10; i++) {
      sim.activate(sim.create("acme/awake" + i));
      sim.create("acme/suspended" + i);
    }

    int second = sim.start(NodeRole.STORAGE);
    sim.run(60_000);

    assertThat(sim.state().serverless().countOfStorage(first)).isEqualTo(15);
    assertThat(sim.state().serverless().tablesOfStorage(second)).hasSize(5)
        .allMatch(id -> sim.table(id).name().contains("awake"));
  }
}
