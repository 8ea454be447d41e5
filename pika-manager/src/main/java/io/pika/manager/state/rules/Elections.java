package io.pika.manager.state.rules;

import io.pika.core.model.SlotRange;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.PreviousConfiguration;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who leads slots with several replicas; see docs/internals/replication.md. That a node's leadership
 * is over is written down before anybody is asked for positions: so the next manager goes on from the state alone.
 */
public final class Elections {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);

  private Elections() {}

  /** Whether a leader has to be elected: nobody leads these slots, or only somebody whose leadership is over. */
  public static boolean isContested(StateView state, SlotRange range) {
    NodeRecord leader = state.node(range.leader());
    return range.isReplicated() && !range.isRaft()
        && (leader == null || range.since() <= leader.leadsAfter());
  }

  /** Whether the process that is the node now would lead these slots if it had a lease: it may not know yet. */
  public static boolean believesToLead(NodeRecord leader, SlotRange range) {
    return range.isReplicated() && range.since() > leader.registeredVersion();
  }

  /**
   * Whether all nodes are being removed whose replicas of these slots count, or did lately. Nothing that was acknowledged is
   * left to wait for then: a learner may lead with what it has, or another node with nothing.
   */
  public static boolean isAbandoned(StateView state, TableRecord table, SlotRange range) {
    return keepers(state, table, range).isEmpty();
  }

  /** How many slots with several replicas would be abandoned if the node were removed too. */
  static long slotsKeptOnlyBy(StateView state, int node) {
    return state.replicatedTables().stream().flatMap(table -> table.ranges().stream()
        .filter(range -> range.isReplicated() && keepers(state, table, range).equals(List.of(node))))
        .mapToLong(SlotRange::slots).sum();
  }

  private static List<Integer> keepers(StateView state, TableRecord table, SlotRange range) {
    Stream<Integer> earlier = table.earlier().stream()
        .filter(each -> each.from() <= range.to() && range.from() <= each.to())
        .flatMap(each -> each.counting().stream());
    return Stream.concat(PreviousConfiguration.counting(range).stream(), earlier)
        .filter(range.replicas()::contains)
        .filter(node -> isKept(state, node)).distinct().toList();
  }

  private static boolean isKept(StateView state, int node) {
    NodeRecord known = state.node(node);
    return known != null && !known.leaving();
  }

  /** Ends the leadership of a process whose lease is over, for all slots with several replicas. */
  static Decision depose(StateView state, LeadershipRequest.Depose depose) {
    NodeRecord node = state.node(depose.node());
    return node == null || node.startedAtMs() != depose.process()
        ? NOTHING
        : new Decision.Accepted(List.of(new Change.NodePut(node.deposed(state.nextVersion()))), node.id());
  }

  /**
   * New leaders for slots of one table. What has changed since the planner looked is left out: another epoch, or a process that
   * has restarted since it answered.
   */
  static Decision elect(StateView state, LeadershipRequest.Elect elect) {
    TableRecord table = state.table(elect.table());
    if (table == null || !table.isReplicated()) {
      return NOTHING;
    }
    long version = state.nextVersion();
    List<SlotRange> ranges = table.ranges();
    for (LeadershipRequest.Elected elected : elect.elected()) {
      if (elected.voters().stream().allMatch(voter -> isThere(state, voter))) {
        ranges = elect(state, table, ranges, elected, version);
      }
    }
    return ranges.equals(table.ranges())
        ? NOTHING
        : new Decision.Accepted(
            List.of(new Change.TablePut(table.withRanges(Ranges.joined(ranges), version))),
            table.id());
  }

  private static boolean isThere(StateView state, Request.Voter voter) {
    NodeRecord node = state.node(voter.node());
    return node != null && node.startedAtMs() == voter.process();
  }

  /** A learner that was to go, and counted for the leader before, may be the only one that has all. */
  private static boolean mayLead(TableRecord table, SlotRange range, LeadershipRequest.Elected elected) {
    return range.replicas().contains(elected.leader()) && (!range.learners().contains(elected.leader())
        || table.earlier().stream().anyMatch(
            earlier -> earlier.isOf(elected.from()) && earlier.counting().contains(elected.leader())));
  }

  /** Null: it cannot lead them. Of abandoned slots only the new leader's replica counts. */
  private static @Nullable SlotRange ledBy(StateView state, TableRecord table, SlotRange part,
      LeadershipRequest.Elected elected, long version) {
    int leader = elected.leader();
    boolean isSalvage = isAbandoned(state, table, part) && isKept(state, leader);
    if (part.epoch() + 1 != elected.epoch() || !isContested(state, part)
        || !(isSalvage || mayLead(table, part, elected))) {
      return null;
    }
    List<Integer> replicas = Stream.concat(part.replicas().stream(), Stream.of(leader)).distinct().toList();
    List<Integer> learners = (isSalvage ? replicas : part.learners()).stream()
        .filter(node -> node != leader).toList();
    return new SlotRange(part.from(), part.to(), elected.epoch(), leader, replicas, learners, version);
  }

  private static List<SlotRange> elect(StateView state, TableRecord table, List<SlotRange> ranges,
      LeadershipRequest.Elected elected, long version) {
    List<SlotRange> after = new ArrayList<>();
    for (SlotRange range : ranges) {
      int from = Math.max(range.from(), elected.from());
      int to = Math.min(range.to(), elected.to());
      SlotRange led = from <= to ? ledBy(state, table, range.part(from, to), elected, version) : null;
      if (led == null) {
        after.add(range);
        continue;
      }
      if (range.from() < from) {
        after.add(range.part(range.from(), from - 1));
      }
      after.add(led);
      if (to < range.to()) {
        after.add(range.part(to + 1, range.to()));
      }
    }
    return after;
  }
}
