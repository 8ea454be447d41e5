package io.pika.manager.plan;

import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.plan.Placement.Candidate;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** Where everything that a node has goes, so that the others have about as much afterwards. */
public final class Draining {
  /** Smaller pieces would only fill the topology. */
  private static final int SLOTS_A_PIECE = 16;

  private final List<Candidate> candidates;
  private final int node;
  private final int successor;
  private final RaftSets raftSets;
  private final Map<Integer, String> zones = new HashMap<>();
  private final Map<Integer, Long> held = new HashMap<>();
  private final List<Move> moves = new ArrayList<>();

  private Draining(List<Candidate> candidates, int node, int successor, RaftSets raftSets) {
    this.raftSets = raftSets;
    this.candidates = candidates.stream().filter(candidate -> candidate.node() != node).toList();
    this.node = node;
    this.successor = successor;
    candidates.forEach(candidate -> {
      zones.put(candidate.node(), candidate.zone());
      held.put(candidate.node(), candidate.load() + candidate.held());
    });
  }

  /**
   * As many moves as one job takes; the rest is planned when those are done. Nothing where every node has a copy already.
   *
   * @param candidates nodes that may get something
   * @param successor gets all that it does not have a copy of already; 0: the candidates share it
   */
  public static List<Move> plan(Iterable<TableRecord> tables, List<Candidate> candidates, int node,
      int successor) {
    Draining draining = new Draining(candidates, node, successor, new RaftSets(tables));
    for (TableRecord table : tables) {
      if (table.state() == TableState.READY) {
        table.dataRanges().stream().filter(range -> range.replicas().contains(node))
            .forEach(range -> draining.add(table.id(), range));
      }
      if (draining.moves.size() >= JobRecord.MOST_MOVES) {
        break;
      }
    }
    return draining.moves.stream().limit(JobRecord.MOST_MOVES).toList();
  }

  /** How many slots would have their copies in fewer zones than now if another node had what this one has. */
  public static int slotsInFewerZones(Iterable<TableRecord> tables, IntFunction<String> zones, int node,
      int successor) {
    int slots = 0;
    for (TableRecord table : tables) {
      for (SlotRange range : table.ranges()) {
        boolean isMoved = range.replicas().contains(node) && !range.replicas().contains(successor);
        long now = range.replicas().stream().map(zones::apply).distinct().count();
        long then = range.replicas().stream().map(each -> zones.apply(each == node ? successor : each))
            .distinct().count();
        slots += isMoved && then < now ? range.slots() : 0;
      }
    }
    return slots;
  }

  private void add(int table, SlotRange range) {
    List<Candidate> free = candidates.stream()
        .filter(candidate -> !range.replicas().contains(candidate.node())).toList();
    if (free.isEmpty()) {
      return;
    }
    if (free.stream().anyMatch(candidate -> candidate.node() == successor)) {
      moves.add(new Move(table, range.from(), range.to(), node, successor, Move.Part.REPLICA));
      return;
    }
    if (range.isRaft()) {
      addRaft(table, range);
      return;
    }
    List<String> taken = range.replicas().stream().filter(replica -> replica != node)
        .map(replica -> zones.getOrDefault(replica, "")).toList();
    int pieces = Math.min(free.size(), Math.ceilDiv(range.slots(), SLOTS_A_PIECE));
    int from = range.from();
    for (int i = 0; i < pieces; i++) {
      int slots = range.slots() / pieces + (i < range.slots() % pieces ? 1 : 0);
      int target = Placement.more(taken, 1, free, held).getFirst();
      held.merge(target, (long) slots, Long::sum);
      moves.add(new Move(table, from, from + slots - 1, node, target, Move.Part.REPLICA));
      from += slots;
    }
  }

  /** Keeps the slots of a group together. A former member has nothing to move. */
  private void addRaft(int table, SlotRange range) {
    List<Integer> members = range.asRaft().group().members();
    raftSets.complete(members.stream().filter(member -> member != node).toList(), members.size(), candidates)
        .stream().filter(target -> !members.contains(target))
        .forEach(
            target -> moves.add(new Move(table, range.from(), range.to(), node, target, Move.Part.REPLICA)));
  }
}
