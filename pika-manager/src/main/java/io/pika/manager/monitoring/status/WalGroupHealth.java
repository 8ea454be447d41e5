package io.pika.manager.monitoring.status;

import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalGroupStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * One WAL group as its members report it.
 *
 * @param leader node id; 0: none
 * @param voters the leader's raft configuration
 * @param error what is wrong; empty when healthy
 */
public record WalGroupHealth(WalGroup group, State state, int leader, List<Integer> voters,
    long retainedBytes,
    int tables, String error) {
  public enum State {
    HEALTHY,
    /** Commits, but a member is down, failing or still joining. */
    DEGRADED,
    /** No member leads, so nothing commits. A raft leader that loses its quorum steps down. */
    UNAVAILABLE
  }

  /** @param reports of the live members, by node id */
  static WalGroupHealth of(WalGroup group, SortedMap<Integer, WalGroupStatus> reports, int tables) {
    int leader = reports.entrySet().stream().filter(report -> report.getValue().getLeader())
        .max(Comparator.comparingLong(report -> report.getValue().getTerm())).map(Map.Entry::getKey)
        .orElse(0);
    List<Integer> voters = reports.getOrDefault(leader, WalGroupStatus.getDefaultInstance()).getVotersList();
    List<String> errors = new ArrayList<>();
    if (leader == 0) {
      errors.add("no leader");
    }
    for (int member : group.members()) {
      WalGroupStatus report = reports.get(member);
      if (report == null) {
        errors.add("node " + member + " does not report");
      } else if (!report.getError().isEmpty()) {
        errors.add("node " + member + ": " + report.getError());
      } else if (leader != 0 && !voters.contains(member)) {
        errors.add("node " + member + " is not a voter yet");
      }
    }
    State state = leader == 0 ? State.UNAVAILABLE : errors.isEmpty() ? State.HEALTHY : State.DEGRADED;
    long retainedBytes = reports.values().stream().mapToLong(WalGroupStatus::getRetainedBytes).max()
        .orElse(0);
    return new WalGroupHealth(group, state, leader, voters, retainedBytes, tables, String.join("; ", errors));
  }
}
