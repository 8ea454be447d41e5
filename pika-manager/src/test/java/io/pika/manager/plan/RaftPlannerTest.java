package io.pika.manager.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.RaftEpoch;
import io.pika.core.model.RaftGroup;
import io.pika.core.model.RaftPlacement;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.RaftMemberReport;
import io.pika.manager.plan.serverless.NodeStatus;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.Draft;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.Decider;
import io.pika.manager.state.rules.RaftTables;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A range of the group of nodes 1, 2 and 3 has begun to move to that of nodes 2, 3 and 4. */
final class RaftPlannerTest implements Observations {
  private static final RaftGroup SOURCE = new RaftGroup(1, 1, List.of(1, 2, 3));
  private static final RaftGroup TARGET = new RaftGroup(2, 1, List.of(2, 3, 4));

  private final ClusterState state = new ClusterState();
  private final Map<Integer, HeartbeatRequest.Builder> heartbeats = new HashMap<>();
  private final Set<Integer> dead = new HashSet<>();

  @BeforeEach
  void createCluster() {
    for (int id = 1; id <= 4; id++) {
      state.evolve(new Change.NodePut(new NodeRecord(new NodeInfo(id, "host", id, 2, 3, ""), "store" + id,
          "1", 0, false, false, 1, 1, 1)));
      heartbeats.put(id,
          HeartbeatRequest.newBuilder().addRaftMembers(RaftMemberReport.newBuilder().setGroup(1))
              .addRaftMembers(RaftMemberReport.newBuilder().setGroup(2)));
    }
    SlotRange range = new SlotRange(0, 0, RaftEpoch.of(1, 9), 1, SOURCE.members(), List.of(), 1,
        RaftPlacement.in(SOURCE, List.of()).movingTo(TARGET));
    state.evolve(new Change.TablePut(new TableRecord(7, "t", 1, TableState.READY, false, "", CrossSlot.REFUSE,
        new Replication(3, Acks.MAJORITY, Replication.Log.RAFT), List.of(range), 0, 0, Map.of(), List.of())));
    report(SOURCE, 1).setLeader(true).setTerm(9);
  }

  @Override
  public Observed of(int node) {
    return new Observed(dead.contains(node) ? Health.DEAD : Health.ALIVE, 0, 0, Set.of(), false);
  }

  @Override
  public NodeStatus status(int node) {
    return new NodeStatus(Objects.requireNonNull(heartbeats.get(node)).build(), 0,
        NodeStatus.Contact.CURRENT);
  }

  private RaftMemberReport.Builder report(RaftGroup group, int node) {
    return Objects.requireNonNull(heartbeats.get(node)).getRaftMembersBuilder(group.id() - 1);
  }

  private SlotRange step() {
    for (Request request : new RaftPlanner(state, this).plan()) {
      Draft draft = new Draft(state);
      draft.add(((Decision.Accepted) Decider.decide(draft, request, 0)).changes());
      draft.changes().forEach(state::evolve);
    }
    return Objects.requireNonNull(state.table(7)).ranges().getFirst();
  }

  @Test
  void moveWaitsForAMajorityAndKeepsTheOldCopyUntilNoMemberIsPending() {
    assertThat(step().asRaft().closed()).isFalse();
    report(TARGET, 2).setLeader(true).setTerm(1);
    long closedAt = step().since();
    report(SOURCE, 1).setSealedVersion(closedAt);
    assertThat(step().asRaft().closed()).isTrue();

    report(SOURCE, 2).setSealedVersion(closedAt);
    SlotRange moved = step();
    assertThat(moved.asRaft()).isEqualTo(RaftPlacement.in(TARGET, List.of(3, 4)));
    assertThat(moved.epoch()).isEqualTo(RaftEpoch.of(2, 1));

    report(TARGET, 3).setCopiedVersion(moved.since());
    report(TARGET, 4).setCopiedVersion(closedAt);
    assertThat(step().asRaft().pending()).containsExactly(4);
    assertThat(step().replicas()).contains(1);
    report(TARGET, 4).setCopiedVersion(moved.since());
    step();
    assertThat(step().replicas()).isEqualTo(TARGET.members());
    assertThat(RaftTables.groups(state)).containsExactly(TARGET);
    assertThat(new RaftPlanner(state, this).plan()).isEmpty();
  }

  @Test
  void moveToADeadNodeIsGivenUp() {
    dead.add(4);
    assertThat(step().asRaft()).isEqualTo(RaftPlacement.in(SOURCE, List.of()));
  }

  @Test
  void theLeaderOfTheHighestTermIsRecorded() {
    report(SOURCE, 3).setLeader(true).setTerm(10);
    assertThat(step().leader()).isEqualTo(3);
    report(SOURCE, 3).setLeader(false);
    assertThat(step().leader()).isEqualTo(3);
  }

  @Test
  void featureLevel1RefusesRaftTables() {
    Request create = new JobRequest.CreateTable("new", 1, "", CrossSlot.REFUSE,
        new Replication(3, Acks.MAJORITY, Replication.Log.RAFT), JobRecord.Origin.MANAGER);
    assertThat(Decider.decide(new Draft(state), create, 0)).isInstanceOf(Decision.Rejected.class).asString()
        .contains("feature level");
  }
}
