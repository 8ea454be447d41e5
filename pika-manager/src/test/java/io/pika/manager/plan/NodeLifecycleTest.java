package io.pika.manager.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.manager.plan.serverless.NodeStatus;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 1 leads a table with majority acks, nodes 2 and 3 follow, and node 4 only forwards. */
final class NodeLifecycleTest implements Observations {
  private static final long VERSION = 10;

  private final ClusterState state = new ClusterState();
  private final Set<Integer> stopping = new HashSet<>();
  private final Set<Integer> full = new HashSet<>();
  private final Set<Integer> exited = new HashSet<>();
  private final Set<Integer> lagging = new HashSet<>();
  private final Set<Integer> stale = new HashSet<>();

  @BeforeEach
  void createCluster() {
    List.of(1, 2, 3, 4).forEach(node -> register(node, 1));
    state.evolve(
        new Change.TablePut(new TableRecord(7, "shop", 1, TableState.READY, false, "", CrossSlot.REFUSE,
            new Replication(3, Acks.MAJORITY),
            List.of(new SlotRange(0, 0, 1, 1, List.of(1, 2, 3), List.of(), VERSION)), 0, 0, Map.of(),
            List.of())));
  }

  private void register(int id, long version) {
    state.evolve(new Change.NodePut(new NodeRecord(new NodeInfo(id, "host", id, 2, 3, ""), "store" + id, "1",
        0, false, false, version, version, version)));
  }

  @Override
  public Observed of(int node) {
    return new Observed(Health.ALIVE, 0, stale.contains(node) ? VERSION - 1 : VERSION, Set.of(), false,
        Map.of(7, lagging.stream().map(follower -> new Observed.Behind(0, 0, follower)).toList()));
  }

  @Override
  public NodeStatus status(int node) {
    return new NodeStatus(
        HeartbeatRequest.newBuilder().setServes(true).setStopping(stopping.contains(node))
            .setDiskFull(full.contains(node)).build(),
        0,
        exited.contains(node) ? NodeStatus.Contact.EXITED : NodeStatus.Contact.CURRENT);
  }

  private NodeLifecycle lifecycle() {
    return new NodeLifecycle(state, state.replicatedTables(), this);
  }

  @Test
  void stoppingLeaderTransfersToAFollowerInSync() {
    assertThat(lifecycle().transfers()).isEmpty();
    stopping.add(1);
    lagging.add(2);
    assertThat(lifecycle().transfers()).extracting(transfer -> transfer.heir().node()).containsExactly(3);
    assertThat(lifecycle().shutdownBlocker(1)).contains("the leadership transfer of slot 0 of table 7");
  }

  @Test
  void leaderWithAFullDiskTransfersOnlyToAFollowerWithSpace() {
    full.addAll(List.of(1, 2));
    assertThat(lifecycle().transfers()).extracting(transfer -> transfer.heir().node()).containsExactly(3);
    full.add(3);
    assertThat(lifecycle().transfers()).isEmpty();
  }

  @Test
  void leaderDoesNotWaitForFollowersThatAreStoppingOrGone() {
    stopping.addAll(List.of(1, 2));
    exited.add(3);
    assertThat(lifecycle().transfers()).isEmpty();
    assertThat(lifecycle().shutdownBlocker(1)).isEmpty();
    assertThat(lifecycle().shutdownBlocker(2)).isEmpty();
  }

  @Test
  void followerWaitsUntilNeitherAcksNorRoutersNeedIt() {
    stopping.add(2);
    lagging.add(3);
    stale.add(4);
    assertThat(lifecycle().shutdownBlocker(2)).contains("other followers of slot 0 of table 7 to catch up");
    lagging.clear();
    assertThat(lifecycle().shutdownBlocker(2)).contains("node 4 to learn the new leaders");
    stale.clear();
    assertThat(lifecycle().shutdownBlocker(2)).isEmpty();
  }

  @Test
  void readinessWaitsOnlyForALeaderThatIsUp() {
    lagging.add(2);
    assertThat(lifecycle().readinessBlocker(2)).isPresent();
    assertThat(lifecycle().readinessBlocker(3)).isEmpty();
    exited.add(1);
    assertThat(lifecycle().readinessBlocker(2)).isEmpty();
  }

  @Test
  void reportFromBeforeARestartDoesNotMakeANodeReady() {
    register(2, VERSION + 1);
    assertThat(lifecycle().readinessBlocker(2)).isPresent();
  }

  @Test
  void readinessWaitsForAnElectionOnlyIfAllVotersAreUp() {
    register(1, VERSION + 1);
    assertThat(lifecycle().readinessBlocker(1)).isPresent();
    exited.add(3);
    assertThat(lifecycle().readinessBlocker(1)).isEmpty();
  }
}
