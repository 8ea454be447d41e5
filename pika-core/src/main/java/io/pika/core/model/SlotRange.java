package io.pika.core.model;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Neighbouring slots of one table that have the same epoch, leader and replicas.
 * See docs/internals/replication.md.
 *
 * @param from first slot
 * @param to last slot, inclusive
 * @param epoch grows with every change of leader, from 1
 * @param leader node id
 * @param replicas node ids, with the leader
 * @param learners those of the replicas that do not count yet, or no more
 * @param since version of the topology when this epoch was decided; 0 where there is one replica
 * @param raft null unless it belongs to a raft table. Then the epoch is a {@link RaftEpoch}, and {@code since} does not change with the term
 */
public record SlotRange(int from, int to, long epoch, int leader, List<Integer> replicas,
    List<Integer> learners, long since, @Nullable RaftPlacement raft) {
  /** The leader and only replica of a suspended serverless table. No node has this id. */
  public static final int NO_LEADER = 0;

  /** A range without learners of which nobody asks when its epoch was decided. */
  public SlotRange(int from, int to, long epoch, int leader, List<Integer> replicas) {
    this(from, to, epoch, leader, replicas, List.of(), 0);
  }

  /** Not of a raft table. */
  public SlotRange(int from, int to, long epoch, int leader, List<Integer> replicas, List<Integer> learners,
      long since) {
    this(from, to, epoch, leader, replicas, learners, since, null);
  }

  public SlotRange {
    replicas = List.copyOf(replicas);
    learners = List.copyOf(learners);
    if (from < 0 || to < from) {
      throw new IllegalArgumentException("slot range " + from + "-" + to + " is empty or negative");
    }
    if (!replicas.contains(leader)) {
      throw new IllegalArgumentException("leader " + leader + " of slots " + from + "-" + to
          + " is not one of the replicas " + replicas);
    }
    if (learners.contains(leader) || !replicas.containsAll(learners)) {
      throw new IllegalArgumentException("learners " + learners + " of slots " + from + "-" + to
          + " are not followers among the replicas " + replicas);
    }
  }

  /** The same for a part of the slots. */
  public SlotRange part(int first, int last) {
    return new SlotRange(first, last, epoch, leader, replicas, learners, since, raft);
  }

  /** The same, decided at another version of the topology. */
  public SlotRange decidedAt(long version) {
    return new SlotRange(from, to, epoch, leader, replicas, learners, version, raft);
  }

  public boolean isReplicated() { return replicas.size() > 1; }

  /** Replicas that count, with the leader. */
  public int counting() {
    return replicas.size() - learners.size();
  }

  public int slots() {
    return to - from + 1;
  }

  /** The first of the ranges that a node leads. */
  public static Optional<SlotRange> ledBy(List<SlotRange> ranges, int node) {
    return ranges.stream().filter(range -> range.leader == node).findFirst();
  }

  /** Omits {@link #NO_LEADER}. */
  public static List<Integer> leaders(List<SlotRange> ranges) {
    if (ranges.size() == 1) {
      return ranges.getFirst().leader == NO_LEADER ? List.of() : List.of(ranges.getFirst().leader);
    }
    return ranges.stream().map(SlotRange::leader).filter(node -> node != NO_LEADER).toList();
  }

  public static long maxEpoch(List<SlotRange> ranges) {
    return ranges.stream().mapToLong(SlotRange::epoch).max().orElse(0);
  }

  public boolean isRaft() { return raft != null; }

  public RaftPlacement asRaft() {
    return Objects.requireNonNull(raft, "not a range of a raft table");
  }

  public SlotRange with(RaftPlacement placement) {
    return inRaft(epoch, leader, replicas, placement);
  }

  /** After an election in its raft group. Unchanged unless the term is newer. */
  public SlotRange ledInTerm(long term, int node) {
    return term <= RaftEpoch.term(epoch)
        ? this
        : inRaft(RaftEpoch.of(RaftEpoch.generation(epoch), term), node, replicas, asRaft());
  }

  /** The same slots. Pending and former members are its learners. */
  public SlotRange inRaft(long newEpoch, int newLeader, List<Integer> nodes, RaftPlacement placement) {
    return new SlotRange(from, to, newEpoch, newLeader, nodes,
        nodes.stream().filter(node -> node != newLeader && !placement.isHeldBy(node)).toList(), since,
        placement);
  }
}
