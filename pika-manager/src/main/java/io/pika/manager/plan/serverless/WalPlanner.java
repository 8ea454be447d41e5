package io.pika.manager.plan.serverless;

import io.pika.core.model.NodeRole;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalGroupStatus;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.PlacementRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Chooses the members of the WAL groups. A member is replaced only while the group has a leader and both other members are working
 * voters. That one rule keeps the quorum and allows one change at a time, because a new member is no voter until it has caught up.
 */
public final class WalPlanner {
  /** Members report at different moments, so under load their indexes never match exactly. */
  private static final long MAX_LAG_ENTRIES = 1000;

  private static final int MAX_GROUPS = 64;

  private final StateView state;
  private final IntFunction<NodeStatus> statuses;

  public WalPlanner(StateView state, IntFunction<NodeStatus> statuses) {
    this.state = state;
    this.statuses = statuses;
  }

  /** At most one step, so that each choice sees the load of the previous one. Groups are never deleted. */
  public Optional<PlacementRequest.PutWalGroup> plan(int wantedGroups, WalMode mode) {
    List<WalGroup> groups = state.config().walGroups();
    if (groups.size() < groupCount(wantedGroups, mode) && candidates().count() >= mode.members()) {
      List<Integer> members = new ArrayList<>();
      for (int i = 0; i < mode.members(); i++) {
        choose(members).ifPresent(members::add);
      }
      return members.size() < mode.members()
          ? Optional.empty()
          : Optional.of(new PlacementRequest.PutWalGroup(new WalGroup(groups.size() + 1, members, members)));
    }
    return groups.stream().flatMap(group -> repair(group).or(() -> grow(group, mode)).stream()).findFirst()
        .map(PlacementRequest.PutWalGroup::new);
  }

  /** The setting counts for three servers, and each further server adds its share. */
  private long groupCount(int setting, WalMode mode) {
    return mode == WalMode.BLOCK
        ? setting
        : Math.clamp(setting * candidates().count() / mode.members(), setting, Math.max(setting, MAX_GROUPS));
  }

  private Optional<WalGroup> repair(WalGroup group) {
    if (group.recovery().isRunning()) {
      return leader(group).map(_ -> group.withRecoveryFinished());
    }
    for (int member : group.members()) {
      if (mustLeave(member) && canReplace(group, member)) {
        return choose(others(group, member)).map(spare -> group.withMembers(
            group.members().stream().map(id -> id == member ? spare : id).toList()));
      }
    }
    return Optional.empty();
  }

  /** Gives a one-member group, such as a standalone server's, its other members. The leader adds them to the voters one at a time. */
  private Optional<WalGroup> grow(WalGroup group, WalMode mode) {
    if (group.members().size() >= mode.members() || group.recovery().isRunning() || leader(group).isEmpty()) {
      return Optional.empty();
    }
    List<Integer> members = new ArrayList<>(group.members());
    for (int i = members.size(); i < mode.members(); i++) {
      choose(members).ifPresent(members::add);
    }
    return members.size() == mode.members() ? Optional.of(group.withMembers(members)) : Optional.empty();
  }

  /** The only member of a group has the only copy, so it must be running to hand it over. */
  private boolean canReplace(WalGroup group, int member) {
    return isBlock(group)
        ? leader(group).isPresent()
        : worksWithout(group, member) || isVacant(group, member);
  }

  /** After a recovery the survivor is the only voter, and no quorum depends on the lost members. */
  private boolean isVacant(WalGroup group, int member) {
    return group.recovery().number() > 0 && leader(group).map(WalGroupStatus::getVotersList)
        .filter(voters -> !voters.isEmpty() && others(group, member).containsAll(voters)).isPresent();
  }

  private static boolean isBlock(WalGroup group) {
    return group.members().size() == 1;
  }

  private boolean mustLeave(int member) {
    NodeRecord node = state.node(member);
    NodeStatus.Contact contact = statuses.apply(member).contact();
    return node == null || !node.stays() || !node.has(NodeRole.WAL) || contact == NodeStatus.Contact.DEAD
        || contact == NodeStatus.Contact.REPLACED;
  }

  Stream<NodeRecord> candidates() {
    return state.nodes().stream()
        .filter(node -> node.has(NodeRole.WAL) && node.stays() && statuses.apply(node.id()).isReady());
  }

  /** Prefers a machine and a zone that the members are not in, then the node with the fewest groups. */
  private Optional<Integer> choose(List<Integer> members) {
    return candidates().filter(node -> !members.contains(node.id()))
        .min(Comparator.comparingLong((NodeRecord node) -> closeness(node, members))
            .thenComparingLong(node -> groupsOf(node.id()).count()))
        .map(NodeRecord::id);
  }

  /** How many of the members could fail together with the node. Sharing a machine outweighs sharing the zone with all. */
  long closeness(NodeRecord node, List<Integer> members) {
    return state.nodes().stream().filter(other -> members.contains(other.id())).map(NodeRecord::info)
        .mapToLong(other -> !other.zone().equals(node.info().zone())
            ? 0
            : other.machine().equals(node.info().machine()) ? members.size() + 1 : 1)
        .sum();
  }

  /** The group for a new table: one with a leader if possible, then the one with the fewest tables. */
  public Optional<WalGroup> groupForNewTable() {
    return state.config().walGroups().stream()
        .min(Comparator.comparing((WalGroup group) -> leader(group).isEmpty())
            .thenComparingInt(group -> state.serverless().countOfWalGroup(group.id())));
  }

  /** A group that is not known to keep its quorum if the node stops. */
  public Optional<WalGroup> dependingOn(int node) {
    return groupsOf(node).filter(group -> !worksWithout(group, node)).findFirst();
  }

  /** Like {@link #dependingOn}, without block groups: waiting cannot spare them the pause. */
  public Optional<WalGroup> delayingRestartOf(int node) {
    return groupsOf(node).filter(group -> !isBlock(group) && !worksWithout(group, node)).findFirst();
  }

  /** A group in which the node is a member that has not caught up with the leader. */
  public Optional<WalGroup> laggingOn(int node) {
    return groupsOf(node).filter(group -> !mustLeave(node) && !hasCaughtUp(group, node)).findFirst();
  }

  /** Like {@link #laggingOn}, but only groups that work without the node. */
  public Optional<WalGroup> catchingUpOn(int node) {
    return groupsOf(node)
        .filter(group -> !mustLeave(node) && worksWithout(group, node) && !hasCaughtUp(group, node))
        .findFirst();
  }

  /** A group that the node may still be a voter of. */
  public Optional<WalGroup> stillUsing(int node) {
    return groupsOf(node).findFirst();
  }

  /** Includes groups that the node is leaving, until their leader confirms the change. A leader that has just joined reports no voters yet. */
  private Stream<WalGroup> groupsOf(int node) {
    NodeRecord record = state.node(node);
    boolean isWalServer = record != null && record.has(NodeRole.WAL);
    return state.config().walGroups().stream().filter(group -> group.members().contains(node)
        || leader(group).filter(leader -> leader.getVotersCount() > 0)
            .map(leader -> leader.getVotersList().contains(node))
            .orElse(isWalServer && mustLeave(node)));
  }

  /** Whether exactly the group's members vote, and all of them work. */
  boolean isSettled(WalGroup group) {
    return !group.recovery().isRunning()
        && leader(group)
            .filter(leader -> Set.copyOf(leader.getVotersList()).equals(Set.copyOf(group.members())))
            .isPresent()
        && group.members().stream().allMatch(member -> !mustLeave(member) && hasCaughtUp(group, member)
            && statuses.apply(member).walGroup(group.id()).filter(own -> own.getError().isEmpty())
                .isPresent());
  }

  private boolean hasCaughtUp(WalGroup group, int node) {
    return leader(group).flatMap(leader -> statuses.apply(node).walGroup(group.id())
        .filter(own -> !own.getCatchingUp() && own.getTerm() == leader.getTerm()
            && own.getAppliedIndex() + MAX_LAG_ENTRIES >= leader.getAppliedIndex()))
        .isPresent();
  }

  private boolean worksWithout(WalGroup group, int node) {
    List<Integer> voters = leader(group).map(WalGroupStatus::getVotersList).orElse(List.of());
    long working = others(group, node).stream().filter(voters::contains)
        .flatMap(id -> statuses.apply(id).walGroup(group.id()).stream())
        .filter(status -> status.getLeader() || (status.getError().isEmpty() && !status.getCatchingUp()))
        .count();
    return working > group.members().size() / 2;
  }

  static List<Integer> others(WalGroup group, int node) {
    return group.members().stream().filter(id -> id != node).toList();
  }

  /** The leader may be a node that is no longer a member. */
  Optional<WalGroupStatus> leader(WalGroup group) {
    return state.nodes().stream().filter(node -> node.has(NodeRole.WAL))
        .flatMap(node -> statuses.apply(node.id()).walGroup(group.id()).stream())
        .filter(status -> status.getLeader() && status.getRecovery() >= group.recovery().number())
        .max(Comparator.comparingLong(WalGroupStatus::getTerm));
  }
}
