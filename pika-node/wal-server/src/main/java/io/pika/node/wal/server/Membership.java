package io.pika.node.wal.server;

import io.pika.core.model.WalGroup;
import io.pika.node.wal.state.MemberId;
import io.pika.node.wal.transport.RaftNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's job of moving the raft configuration towards the members that the topology names. One thread. */
public final class Membership {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

  private final RatisHost<?> member;
  private final RaftNetwork transport;
  private Future<?> change = CompletableFuture.completedFuture(null);

  public Membership(RatisHost<?> member, RaftNetwork transport) {
    this.member = member;
    this.transport = transport;
  }

  /**
   * The next configuration: adds one running member, in place of its node's earlier incarnation if there is one. Removes others only
   * when every wanted node votes. Never moves to a configuration whose majority is not running.
   */
  static List<MemberId> next(List<MemberId> voters, List<Integer> wanted, List<MemberId> running) {
    List<MemberId> next = new ArrayList<>(voters);
    Optional<MemberId> newcomer = running.stream()
        .filter(each -> wanted.contains(each.node()) && !voters.contains(each)).findFirst();
    if (newcomer.isPresent()) {
      next.removeIf(voter -> voter.node() == newcomer.get().node());
      next.add(newcomer.get());
    } else if (nodes(voters).containsAll(wanted)) {
      next.removeIf(voter -> !wanted.contains(voter.node()));
    }
    return next.stream().filter(running::contains).count() > next.size() / 2 ? next : voters;
  }

  /** Returns whether a change is in progress. */
  public boolean reconcile(WalGroup group) throws IOException {
    List<MemberId> voters = member.voters();
    if (!change.isDone() || voters.isEmpty()) {
      return true;
    }
    Set<Integer> nodes = nodes(voters);
    if (nodes.equals(Set.copyOf(group.members()))
        && nodes.stream().allMatch(node -> member.rpc().error(node) == null)) {
      return false;
    }
    nodes.addAll(group.members());
    nodes.remove(member.id().node());
    List<MemberId> running = new ArrayList<>(List.of(member.id()));
    for (int node : nodes) {
      transport.status(node, group.id())
          .filter(status -> status.getRecovery() == member.status().getRecovery())
          .ifPresent(status -> running.add(MemberId.parse(status.getMember())));
    }
    List<MemberId> next = next(voters, group.members(), running);
    if (next.equals(voters) || !voters.equals(member.voters())) {
      return false;
    }
    if (!next.contains(member.id())) {
      // The successor removes this member, which saves the clients an election timeout.
      change = member.transferLeadership(next.stream().filter(running::contains).findFirst().orElseThrow());
      return true;
    }
    LOG.info("Raft group {}: changing the voters from {} to {}", group.id(), voters, next);
    change = member.reconfigure(next);
    return true;
  }

  private static Set<Integer> nodes(List<MemberId> members) {
    return members.stream().map(MemberId::node).collect(Collectors.toCollection(TreeSet::new));
  }
}
