package io.pika.manager.plan;

import io.pika.core.model.RaftEpoch;
import io.pika.core.model.RaftGroup;
import io.pika.core.model.RaftPlacement;
import io.pika.core.model.SlotRange;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.rules.RaftTables;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records the leaders that raft groups have elected, and carries every move that has begun to its end, whatever becomes of its job. See
 * docs/internals/replication.md.
 */
final class RaftPlanner {
  private final StateView state;
  private final Observations observations;
  private final RaftReports reports;
  private final Map<RaftGroup, Optional<RaftReports.Leader>> leaders = new HashMap<>();

  RaftPlanner(StateView state, Observations observations) {
    this.state = state;
    this.observations = observations;
    this.reports = new RaftReports(observations);
  }

  List<Request> plan() {
    List<Request> steps = new ArrayList<>();
    for (TableRecord table : RaftTables.all(state)) {
      List<Step.Reshaped> changes = table.ranges().stream()
          .map(range -> new Step.Reshaped(range, withLeader(next(range))))
          .filter(change -> !change.after().equals(change.before())).toList();
      if (!changes.isEmpty()) {
        steps.add(new LeadershipRequest.ChangeRaftRanges(table.id(), changes));
      }
    }
    return steps;
  }

  private Optional<RaftReports.Leader> leader(RaftGroup group) {
    return leaders.computeIfAbsent(group, reports::leader);
  }

  private SlotRange withLeader(SlotRange range) {
    return leader(range.asRaft().group())
        .map(leader -> range.ledInTerm(leader.report().getTerm(), leader.node())).orElse(range);
  }

  private SlotRange next(SlotRange range) {
    RaftPlacement raft = range.asRaft();
    List<Integer> pending = raft.pending().stream().filter(node -> reports.of(raft.group(), node)
        .filter(report -> report.getCopiedVersion() >= range.since()).isEmpty()).toList();
    RaftGroup target = raft.next();
    if (!pending.equals(raft.pending())) {
      return range.with(raft.withPending(pending));
    }
    if (target == null) {
      return withoutFormerMembers(range);
    }
    return raft.closed() ? switchGroups(range, target) : close(range, target);
  }

  /** A former member keeps its copy for as long as a new one may need it, unless its node is down and being removed. */
  private SlotRange withoutFormerMembers(SlotRange range) {
    RaftPlacement raft = range.asRaft();
    List<Integer> members = raft.group().members();
    if (range.replicas().size() == members.size() || members.stream().noneMatch(raft::isHeldBy)) {
      return range;
    }
    return range.inRaft(range.epoch(), range.leader(),
        range.replicas().stream()
            .filter(node -> members.contains(node)
                || (!raft.pending().isEmpty() && (stays(node) || observations.of(node).isAlive())))
            .toList(),
        raft);
  }

  /** Clients wait from here on, so both groups must be working. */
  private SlotRange close(SlotRange range, RaftGroup target) {
    RaftPlacement raft = range.asRaft();
    if (target.members().stream().anyMatch(node -> !raft.group().members().contains(node)
        && !takesSlots(node))) {
      return range.with(RaftPlacement.in(raft.group(), raft.pending()));
    }
    long holders = reports.members(raft.group(), _ -> true).stream().filter(raft::isHeldBy).count();
    return holders >= raft.group().majority() && leader(raft.group()).isPresent()
        && leader(target).isPresent() ? range.with(raft.asClosed()).decidedAt(0) : range;
  }

  /** Needs a majority that has stored the final contents. Also waits for the healthy members that stay, which would have to copy them. */
  private SlotRange switchGroups(SlotRange range, RaftGroup target) {
    RaftPlacement raft = range.asRaft();
    List<Integer> sealed = reports.members(raft.group(), report -> report.getSealedVersion() >= range.since())
        .stream().filter(raft::isHeldBy).toList();
    boolean awaitsMember = target.members().stream()
        .anyMatch(node -> raft.isHeldBy(node) && !sealed.contains(node) && isInSync(raft.group(), node));
    if (sealed.size() < raft.group().majority() || awaitsMember) {
      return range;
    }
    List<Integer> pending = target.members().stream().filter(node -> !sealed.contains(node)).toList();
    return range.inRaft(RaftEpoch.of(RaftEpoch.generation(range.epoch()) + 1, 0), target.members().getFirst(),
        Stream.concat(target.members().stream(), sealed.stream()).distinct().toList(),
        RaftPlacement.in(target, pending)).decidedAt(0);
  }

  private boolean isInSync(RaftGroup group, int node) {
    return leader(group)
        .filter(leader -> leader.node() == node || leader.report().getInSyncList().contains(node)).isPresent()
        && reports.of(group, node).filter(report -> report.getError().isEmpty()).isPresent();
  }

  private boolean takesSlots(int node) {
    NodeRecord known = state.node(node);
    return known != null && known.takesSlots() && observations.of(node).health() != Health.DEAD;
  }

  private boolean stays(int node) {
    NodeRecord known = state.node(node);
    return known != null && !known.leaving();
  }
}
