package io.pika.manager.plan;

import io.pika.core.model.RaftGroup;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.request.LeadershipRequest.SlotSpan;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Request.Voter;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.rules.Elections;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The next steps of a job's moves, from what is written down of the slots alone: the target gets a replica and fills it while the
 * source serves; when it is in step it takes the source's place, the leader's by a hand-over; then the source's replica goes. See
 * docs/internals/replication.md.
 */
final class Relocation {
  /**
   * Slots of a job that are on two nodes at a time: more would only wait for each other, and need disk twice; a job that is
   * cancelled keeps what is done.
   */
  static final int SLOTS_UNDER_WAY = 512;
  /** Into about so many a table falls when some slots are in step earlier than others: each piece has an epoch of its own to tell of. */
  static final int PIECES_OF_A_TABLE = 64;

  private final StateView state;
  private final Observations observations;
  private final JobRecord job;
  private final List<Request> steps = new ArrayList<>();
  private final SortedMap<HeirOf, List<SlotSpan>> handOvers = new TreeMap<>();
  private final TreeSet<String> waits = new TreeSet<>();
  private final TreeSet<String> leftOver = new TreeSet<>();
  private int underWay;
  private @Nullable RaftSets raftSets;

  /**
   * What to do for a job.
   *
   * @param waiting what it takes to go on; null: nothing
   * @param leftOver what cannot be moved any more, and why; null: the job has something to do yet
   */
  record Outcome(List<Request> steps, List<HandOver> handOvers, @Nullable String waiting,
      @Nullable String leftOver) {}

  private record HeirOf(int table, long epoch, int leader, int heir) implements Comparable<HeirOf> {
    @Override
    public int compareTo(HeirOf other) {
      int tables = Integer.compare(table, other.table);
      int epochs = tables != 0 ? tables : Long.compare(epoch, other.epoch);
      int leaders = epochs != 0 ? epochs : Integer.compare(leader, other.leader);
      return leaders != 0 ? leaders : Integer.compare(heir, other.heir);
    }
  }

  private Relocation(StateView state, Observations observations, JobRecord job) {
    this.state = state;
    this.observations = observations;
    this.job = job;
  }

  /** Which other job is to change the replicas of a table first; null: none. */
  interface Busy {
    @Nullable
    JobRecord with(TableRecord table);
  }

  static Outcome plan(StateView state, Observations observations, JobRecord job, Busy busy) {
    return new Relocation(state, observations, job).plan(busy);
  }

  private Outcome plan(Busy busy) {
    SortedMap<Integer, List<Move>> byTable = new TreeMap<>();
    for (Move move : job.moves()) {
      byTable.computeIfAbsent(move.table(), id -> new ArrayList<>()).add(move);
    }
    byTable.forEach((id, moves) -> {
      TableRecord table = state.table(id);
      if (table != null && table.state() == TableState.READY) {
        moves.forEach(move -> move.pieces(table).stream()
            .filter(piece -> move.isUnderWay(piece) || (piece.isRaft() && piece.asRaft().next() != null))
            .forEach(piece -> underWay += piece.slots()));
      }
    });
    boolean left = false;
    for (Map.Entry<Integer, List<Move>> each : byTable.entrySet()) {
      TableRecord table = state.table(each.getKey());
      if (table == null || table.state() != TableState.READY) {
        continue;
      }
      JobRecord other = busy.with(table);
      if (other == null) {
        left |= new OfTable(table).plan(each.getValue());
      } else if (each.getValue().stream().anyMatch(move -> move.isLeft(table))) {
        waits.add("job " + other.id() + ", which changes the replicas of " + table.name());
      }
    }
    boolean over = steps.isEmpty() && handOvers.isEmpty() && waits.isEmpty() && !left;
    return new Outcome(List.copyOf(steps), orders(),
        waits.isEmpty() ? null : "waiting for " + String.join(", ", waits.stream().limit(3).toList()),
        over ? String.join("; ", leftOver) : null);
  }

  private List<HandOver> orders() {
    List<HandOver> orders = new ArrayList<>();
    handOvers.forEach((of, slots) -> {
      NodeRecord leader = state.node(of.leader());
      NodeRecord heir = state.node(of.heir());
      if (leader != null && heir != null) {
        orders.add(new HandOver(of.table(), slots, of.epoch(), new Voter(leader.id(), leader.startedAtMs()),
            new Voter(heir.id(), heir.startedAtMs())));
      }
    });
    return orders;
  }

  private boolean isLost(int node) {
    NodeRecord known = state.node(node);
    return known == null || !known.takesSlots() || observations.of(node).health() == Health.DEAD;
  }

  /** The moves of one table's slots. */
  private final class OfTable {
    private final TableRecord table;
    private final Settlement settlement;
    private final List<Step.Reshaped> changes = new ArrayList<>();

    OfTable(TableRecord table) {
      this.table = table;
      this.settlement = new Settlement(state, observations, table, waits);
    }

    /** Whether there is something left that has to wait for its turn. */
    boolean plan(List<Move> moves) {
      if (!table.earlier().isEmpty()) {
        if (settlement.isSettled()) {
          steps.add(new Step.SettleReplicas(job.id(), table.id(), table.changedVersion()));
        }
        return true;
      }
      boolean left = false;
      for (Move move : moves) {
        for (SlotRange piece : move.pieces(table)) {
          if (!move.isDone(table, piece) && !isChanged(piece)) {
            left |= next(piece, move);
          }
        }
      }
      if (!changes.isEmpty()) {
        steps.add(new Step.Reshape(job.id(), table.id(), changes));
      }
      return left;
    }

    private boolean isChanged(SlotRange piece) {
      return changes.stream()
          .anyMatch(change -> change.before().from() <= piece.to() && piece.from() <= change.before().to());
    }

    /** Begins a move to the group that has the target in place of the source. Cancelling does not undo one that has begun. */
    private boolean changeGroup(SlotRange range, Move move) {
      List<Integer> members = range.asRaft().group().members();
      boolean isSwitched = !members.contains(move.source());
      if (job.status() == JobStatus.CANCELLING) {
        return false;
      }
      if (range.asRaft().next() != null || (isSwitched && !isLost(move.target()))) {
        RaftMoves.progress(range).ifPresent(waits::add);
        return true;
      }
      if (job.status() == JobStatus.PAUSED) {
        return true;
      }
      if (isLost(move.target()) || members.contains(move.target())) {
        leftOver
            .add("node " + move.target() + " cannot take " + Settlement.slots(range) + " of " + table.name());
        return false;
      }
      List<Integer> set = RaftGroup.of(with(without(members, move.source()), move.target())).members();
      raftSets = raftSets == null ? new RaftSets(state.replicatedTables()) : raftSets;
      if (!raftSets.admit(set) && !job.kind().emptiesANode()) {
        leftOver.add(
            "one of the nodes " + set + " is already in " + RaftSets.MAX_GROUPS_PER_NODE + " raft groups");
        return false;
      }
      if (underWay < SLOTS_UNDER_WAY) {
        SlotRange part = range.part(range.from(),
            Math.min(range.to(), range.from() + SLOTS_UNDER_WAY - underWay - 1));
        underWay += part.slots();
        changes.add(RaftMoves.begin(part, set));
      }
      return true;
    }

    private boolean next(SlotRange range, Move move) {
      if (range.isRaft() && move.part() == Move.Part.REPLICA) {
        return changeGroup(range, move);
      }
      if (Elections.isContested(state, range)) {
        waits.add("a leader of " + Settlement.slots(range));
        return true;
      }
      if (!settlement.isKnown(range)) {
        waits.add("node " + range.leader() + " to apply the change");
        return true;
      }
      if (!observations.of(range.leader()).isAlive()) {
        waits.add("node " + range.leader() + ", which leads " + Settlement.slots(range));
        return true;
      }
      return switch (move.part()) {
        case LEADERSHIP -> job.status() == JobStatus.RUNNING
            ? handOver(range, move)
            : job.status() == JobStatus.PAUSED;
        case REPLICA -> range.replicas().contains(move.target()) ? goOn(range, move) : begin(range, move);
      };
    }

    /** False: it will never be. */
    private boolean handOver(SlotRange range, Move move) {
      if (isLost(move.target()) || !range.replicas().contains(move.target())) {
        leftOver.add("node " + move.target() + " cannot lead " + Settlement.slots(range) + " of "
            + table.name());
        return false;
      }
      int behind = range.slots();
      for (SlotSpan ready : settlement.inStep(range, move.target())) {
        int slots = ready.to() - ready.from() + 1;
        behind -= slots;
        if (slots == range.slots() || slots >= table.slots() / PIECES_OF_A_TABLE) {
          handOvers.computeIfAbsent(
              new HeirOf(table.id(), range.epoch() + 1, range.leader(), move.target()),
              of -> new ArrayList<>()).add(ready);
        }
      }
      if (behind > 0) {
        waits.add("node " + move.target() + " to catch up on " + Settlement.slots(range));
      }
      return true;
    }

    private boolean begin(SlotRange range, Move move) {
      if (job.status() == JobStatus.CANCELLING) {
        return false;
      }
      if (isLost(move.target())) {
        leftOver.add("node " + move.target() + " is gone, so the move of " + Settlement.slots(range) + " of "
            + table.name() + " was abandoned");
        return false;
      }
      int free = SLOTS_UNDER_WAY - underWay;
      if (job.status() == JobStatus.RUNNING && free > 0) {
        SlotRange part = range.part(range.from(), Math.min(range.to(), range.from() + free - 1));
        underWay += part.slots();
        change(part, with(part.replicas(), move.target()), with(part.learners(), move.target()));
      }
      return true;
    }

    private boolean goOn(SlotRange range, Move move) {
      if (range.learners().contains(move.source())) {
        change(range, without(range.replicas(), move.source()), without(range.learners(), move.source()));
        return true;
      }
      if (range.learners().contains(move.target())) {
        return fill(range, move);
      }
      if (isLost(move.target()) && range.leader() != move.target()) {
        change(range, range.replicas(), with(range.learners(), move.target()));
        return true;
      }
      if (range.leader() == move.source()) {
        return handOver(range, move);
      }
      change(range, range.replicas(), with(range.learners(), move.source()));
      return true;
    }

    private boolean fill(SlotRange range, Move move) {
      if (job.status() == JobStatus.CANCELLING || isLost(move.target())) {
        change(range, without(range.replicas(), move.target()), without(range.learners(), move.target()));
      } else if (range.leader() == move.source()) {
        return handOver(range, move);
      } else if (settlement.isInStep(range, move.target())) {
        change(range, range.replicas(), with(without(range.learners(), move.target()), move.source()));
      } else {
        waits.add("node " + move.target() + " to catch up on " + Settlement.slots(range));
      }
      return true;
    }

    private void change(SlotRange before, List<Integer> replicas, List<Integer> learners) {
      changes.add(new Step.Reshaped(before, new SlotRange(before.from(), before.to(), before.epoch(),
          before.leader(), replicas, learners, before.since())));
    }
  }

  private static List<Integer> with(List<Integer> nodes, int node) {
    List<Integer> more = new ArrayList<>(nodes);
    more.add(node);
    return more;
  }

  private static List<Integer> without(List<Integer> nodes, int node) {
    return nodes.stream().filter(each -> each != node).toList();
  }
}
