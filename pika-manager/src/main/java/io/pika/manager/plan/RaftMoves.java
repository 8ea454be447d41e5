package io.pika.manager.plan;

import io.pika.core.model.RaftGroup;
import io.pika.core.model.RaftPlacement;
import io.pika.core.model.SlotRange;
import io.pika.manager.plan.Placement.Candidate;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Begins the moves that give a raft table its number of replicas, on nodes that stay. {@link RaftPlanner} completes them. */
final class RaftMoves {
  private RaftMoves() {}

  static Step.Reshaped begin(SlotRange range, List<Integer> members) {
    return new Step.Reshaped(range, range.with(range.asRaft().movingTo(RaftGroup.of(members))));
  }

  /** What the range's move waits for; empty if there is none. */
  static Optional<String> progress(SlotRange range) {
    RaftPlacement raft = range.asRaft();
    if (raft.next() != null) {
      return Optional.of("a majority of raft groups " + raft.group().id() + " and " + raft.next().id()
          + " to move " + Settlement.slots(range));
    }
    if (!raft.pending().isEmpty()) {
      return Optional.of("node " + raft.pending().getFirst() + " to copy " + Settlement.slots(range));
    }
    return range.learners().stream().findFirst()
        .map(node -> "node " + node + " to release " + Settlement.slots(range));
  }

  static List<Step.Reshaped> reshape(StateView state, Observations observations,
      List<Candidate> candidates, TableRecord table, Collection<String> waits) {
    RaftSets sets = new RaftSets(state.replicatedTables());
    int size = table.replication().replicas();
    List<Step.Reshaped> changes = new ArrayList<>();
    for (SlotRange range : table.ranges()) {
      RaftPlacement raft = range.asRaft();
      List<Integer> kept = raft.group().members().stream()
          .filter(node -> Stream.ofNullable(state.node(node)).anyMatch(known -> !known.leaving()))
          .sorted(Comparator.comparing(node -> !(observations.of(node).isAlive() && raft.isHeldBy(node))))
          .limit(size).toList();
      if (raft.next() != null || (kept.size() == size && raft.group().members().size() == size)) {
        progress(range).ifPresent(waits::add);
      } else if (kept.size()
          + candidates.stream().filter(each -> !kept.contains(each.node())).count() < size) {
        waits.add("more nodes for the replicas of " + table.name());
      } else {
        changes.add(begin(range, sets.complete(kept, size, candidates)));
      }
    }
    return changes;
  }
}
