package io.pika.manager.plan;

import io.pika.core.model.RaftGroup;
import io.pika.core.rpc.RaftMemberReport;
import io.pika.manager.plan.serverless.NodeStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What the members of raft groups have said in their last heartbeats. */
public record RaftReports(Observations observations) {
  public record Leader(int node, RaftMemberReport report) {}

  /** Empty if the node has failed, or runs no member of the group. */
  public Optional<RaftMemberReport> of(RaftGroup group, int node) {
    NodeStatus status = observations.status(node);
    return status.hasFailed()
        ? Optional.empty()
        : status.heartbeat().getRaftMembersList().stream().filter(report -> report.getGroup() == group.id())
            .findFirst();
  }

  /** A deposed leader may not know it yet, so the highest term counts. */
  public Optional<Leader> leader(RaftGroup group) {
    return group.members().stream()
        .flatMap(node -> of(group, node).filter(RaftMemberReport::getLeader)
            .map(report -> new Leader(node, report)).stream())
        .max(Comparator.comparingLong(leader -> leader.report.getTerm()));
  }

  /** The members whose reports meet a condition. */
  List<Integer> members(RaftGroup group, Predicate<RaftMemberReport> condition) {
    return group.members().stream().filter(node -> of(group, node).filter(condition).isPresent()).toList();
  }
}
