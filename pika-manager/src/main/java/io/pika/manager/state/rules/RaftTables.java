package io.pika.manager.state.rules;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.RaftGroup;
import io.pika.core.model.RaftPlacement;
import io.pika.core.model.SlotRange;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of raft tables, and the changes of their ranges. See docs/internals/replication.md. */
public final class RaftTables {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);

  private final StateView state;
  private final List<RaftGroup> created = new ArrayList<>();
  private Counters counters;

  private RaftTables(StateView state) {
    this.state = state;
    this.counters = state.counters();
  }

  public static List<TableRecord> all(StateView state) {
    return state.replicatedTables().stream().filter(table -> table.replication().isRaft()).toList();
  }

  /** By id. Includes the targets of moves. */
  public static List<RaftGroup> groups(StateView state) {
    return all(state).stream().flatMap(table -> table.ranges().stream())
        .flatMap(range -> range.asRaft().groups().stream()).distinct()
        .sorted(Comparator.comparingInt(RaftGroup::id)).toList();
  }

  public static Refusal unsupported(String feature, String hint) {
    return Refusal.invalid("unsupported_for_raft", "a raft table does not support " + feature, hint);
  }

  static @Nullable Refusal refusal(StateView state, Replication wanted) {
    if (state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      return FeatureLevels.notFinalized("raft tables");
    }
    if (wanted.replicas() != 3 && wanted.replicas() != 5) {
      return Refusal.invalid("invalid_replicas", "a raft table has 3 or 5 replicas, not " + wanted.replicas(),
          "");
    }
    return wanted.acks().majority()
        ? null
        : Refusal.invalid("invalid_acks", "a raft table always waits for a majority", "omit acks");
  }

  /** A group cannot move its slots without a majority. */
  static @Nullable Refusal removalRefusal(StateView state, int node) {
    for (RaftGroup group : groups(state)) {
      long staying = group.members().stream().filter(member -> member != node).map(state::node)
          .filter(member -> member != null && !member.leaving()).count();
      if (group.members().contains(node) && staying < group.majority()) {
        return Refusal.conflict("raft_quorum",
            "raft group " + group.id() + " would lose its majority without node " + node,
            "wait for the other removal; if both nodes are lost, drop the group's tables and restore their backups");
      }
    }
    return null;
  }

  /** Leaves out what has changed since the planner looked. */
  static Decision change(StateView state, LeadershipRequest.ChangeRaftRanges request) {
    TableRecord table = state.table(request.table());
    if (table == null || !table.isReplicated()) {
      return NOTHING;
    }
    List<SlotRange> ranges = new ArrayList<>(table.ranges());
    for (Step.Reshaped change : request.changes()) {
      // Slots are never closed for a move and for a split at once.
      if (table.coming() == 0 || !change.after().asRaft().closed() || change.before().asRaft().closed()) {
        Ranges.replace(ranges, change.before(), change.after());
      }
    }
    return ranges.equals(table.ranges())
        ? NOTHING
        : new Decision.Accepted(store(state, table, ranges), table.id());
  }

  /** Completes planned ranges: a {@code since} of 0 becomes the new version, and a group without an id is looked up or created. */
  static List<Change> store(StateView state, TableRecord table, List<SlotRange> planned) {
    RaftTables decision = new RaftTables(state);
    List<SlotRange> ranges = planned.stream().map(decision::complete).toList();
    return List.of(new Change.CountersPut(decision.counters),
        new Change.TablePut(table.withRanges(Ranges.joined(ranges), state.nextVersion())));
  }

  private SlotRange complete(SlotRange range) {
    RaftPlacement raft = range.asRaft();
    return range
        .with(new RaftPlacement(resolve(raft.group()), raft.pending(),
            raft.next() == null ? null : resolve(raft.next()), raft.closed()))
        .decidedAt(range.since() == 0 ? state.nextVersion() : range.since());
  }

  private RaftGroup resolve(RaftGroup planned) {
    if (planned.id() != 0) {
      return planned;
    }
    return Stream.concat(created.stream(), groups(state).stream())
        .filter(group -> group.members().equals(planned.members())).findFirst()
        .orElseGet(() -> create(planned.members()));
  }

  private RaftGroup create(List<Integer> members) {
    created.add(new RaftGroup(counters.nextRaftGroup(), state.nextVersion(), members));
    counters = counters.raftGroupTaken();
    return created.getLast();
  }
}
