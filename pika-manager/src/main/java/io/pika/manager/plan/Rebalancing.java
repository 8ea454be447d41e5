package io.pika.manager.plan;

import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.plan.Placement.Candidate;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.job.Move.Part;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fewest moves after which every node has about as much as the others: first what lies on their disks, then what they lead. From
 * the fullest node to the emptiest one that may have it, until they are near enough.
 */
public final class Rebalancing {
  /** Of what a node has on average: less is not worth a move. */
  private static final double TOLERANCE = 0.05;
  /** A slot weighs something also when it is empty: it can be filled. */
  private static final long EMPTY_SLOT_BYTES = 64 << 10;

  private final Map<Integer, String> zones = new HashMap<>();
  private final ToLongFunction<TableRecord> slotBytes;
  private final List<Piece> pieces = new ArrayList<>();
  private final List<Move> moves = new ArrayList<>();

  /** Neighbouring slots with one leader and the same replicas, as they are after the moves so far. */
  private static final class Piece {
    final TableRecord table;
    final int from;
    final int to;
    final List<Integer> replicas;
    final long slotWeight;
    int leader;
    /** Nodes that get a replica or the leadership by the moves so far: nothing is moved on from there. */
    final List<Integer> arrived;

    Piece(TableRecord table, int from, int to, List<Integer> replicas, int leader, long slotWeight,
        List<Integer> arrived) {
      this.table = table;
      this.from = from;
      this.to = to;
      this.replicas = new ArrayList<>(replicas);
      this.leader = leader;
      this.slotWeight = slotWeight;
      this.arrived = new ArrayList<>(arrived);
    }

    int slots() {
      return to - from + 1;
    }

    long weight() {
      return slots() * slotWeight;
    }

    Piece part(int first, int last) {
      return new Piece(table, first, last, replicas, leader, slotWeight, arrived);
    }
  }

  /** What is being levelled: how it is counted, and where some of it may go. */
  private interface Level {
    Stream<Integer> nodes(Piece piece);

    boolean mayGo(Piece piece, int source, int target);

    void go(Piece piece, int source, int target);
  }

  private Rebalancing(List<Candidate> candidates, ToLongFunction<TableRecord> slotBytes) {
    candidates.forEach(candidate -> zones.put(candidate.node(), candidate.zone()));
    this.slotBytes = slotBytes;
  }

  /**
   * As many moves as one job takes; the largest come first.
   *
   * @param tables those that are to be levelled; others are left where they are, and not looked at
   * @param candidates nodes that may get something
   * @param slotBytes what a slot of a table weighs, about; 0: nobody knows
   */
  public static List<Move> plan(Iterable<TableRecord> tables, List<Candidate> candidates,
      ToLongFunction<TableRecord> slotBytes) {
    Rebalancing plan = new Rebalancing(candidates, slotBytes);
    for (TableRecord table : tables) {
      if (table.state() == TableState.READY) {
        table.dataRanges().forEach(range -> plan.add(table, range));
      }
    }
    plan.level(plan.replicas());
    plan.level(plan.leaders());
    return List.copyOf(plan.moves);
  }

  private void add(TableRecord table, SlotRange range) {
    if (range.learners().isEmpty()) {
      pieces.add(new Piece(table, range.from(), range.to(), range.replicas(), range.leader(),
          slotBytes.applyAsLong(table) + EMPTY_SLOT_BYTES, List.of()));
    }
  }

  private Level replicas() {
    return new Level() {
      @Override
      public Stream<Integer> nodes(Piece piece) {
        return piece.replicas.stream();
      }

      /** Never two copies on one node, and no more in one zone than before. */
      @Override
      public boolean mayGo(Piece piece, int source, int target) {
        return piece.replicas.contains(source) && !piece.arrived.contains(source)
            && !piece.replicas.contains(target)
            && inZoneOf(piece, target, source) <= inZoneOf(piece, source, source);
      }

      @Override
      public void go(Piece piece, int source, int target) {
        piece.replicas.set(piece.replicas.indexOf(source), target);
        piece.arrived.add(target);
        piece.leader = piece.leader == source ? target : piece.leader;
        moves.add(new Move(piece.table.id(), piece.from, piece.to, source, target, Part.REPLICA));
      }
    };
  }

  /** Other replicas in the zone of a node, without the one that leaves. */
  private long inZoneOf(Piece piece, int node, int leaving) {
    String zone = zones.getOrDefault(node, "");
    return piece.replicas.stream()
        .filter(other -> other != leaving && zones.getOrDefault(other, "").equals(zone)).count();
  }

  private Level leaders() {
    return new Level() {
      @Override
      public Stream<Integer> nodes(Piece piece) {
        return Stream.of(piece.leader);
      }

      @Override
      public boolean mayGo(Piece piece, int source, int target) {
        // The slots of a raft group have one leader.
        return !piece.table.replication().isRaft() && piece.arrived.isEmpty() && piece.leader == source
            && piece.replicas.contains(target);
      }

      @Override
      public void go(Piece piece, int source, int target) {
        piece.leader = target;
        piece.arrived.add(target);
        moves.add(new Move(piece.table.id(), piece.from, piece.to, source, target, Part.LEADERSHIP));
      }
    };
  }

  private void level(Level level) {
    Map<Integer, Long> loads = new HashMap<>();
    zones.keySet().forEach(node -> loads.put(node, 0L));
    pieces.forEach(piece -> level.nodes(piece).forEach(node -> loads.merge(node, piece.weight(), Long::sum)));
    // What others have counts for nobody: they are being emptied, or nobody knows how they are.
    loads.keySet().retainAll(zones.keySet());
    long average = loads.values().stream().mapToLong(Long::longValue).sum() / Math.max(1, loads.size());
    while (moves.size() < JobRecord.MOST_MOVES && step(level, loads, average)) {
      // Each step makes two nodes more alike.
    }
  }

  private boolean step(Level level, Map<Integer, Long> loads, long average) {
    long tolerance = (long) (average * TOLERANCE);
    List<Integer> byLoad = loads.keySet().stream()
        .sorted(Comparator.comparingLong((Integer node) -> loads.getOrDefault(node, 0L))
            .thenComparing(node -> node))
        .toList();
    for (int source : byLoad.reversed()) {
      for (int target : byLoad) {
        long from = loads.getOrDefault(source, 0L);
        long to = loads.getOrDefault(target, 0L);
        long half = (from - to) / 2;
        if (half <= tolerance) {
          break;
        }
        // One of them has the average then, but where all others have about that already.
        long surplus = Math.max(Math.min(from - average, average - to), tolerance + 1);
        Piece piece = best(level, source, target, surplus, half);
        if (piece != null) {
          Piece moving = cut(piece, Math.clamp(surplus / piece.slotWeight, 1, piece.slots()));
          level.go(moving, source, target);
          loads.merge(source, -moving.weight(), Long::sum);
          loads.merge(target, moving.weight(), Long::sum);
          return true;
        }
      }
    }
    return false;
  }

  /** The one of which the most can go; a single slot that weighs more than half the difference would only change sides. */
  private @Nullable Piece best(Level level, int source, int target, long surplus, long half) {
    return pieces.stream().filter(piece -> piece.slotWeight <= half && level.mayGo(piece, source, target))
        .max(Comparator.comparingLong((Piece piece) -> Math.min(piece.weight(), surplus))
            .thenComparing(piece -> -piece.table.id()).thenComparing(piece -> -piece.from))
        .orElse(null);
  }

  /** The last slots of a piece, which becomes two. */
  private Piece cut(Piece piece, long slots) {
    if (slots == piece.slots()) {
      return piece;
    }
    int first = (int) (piece.to - slots + 1);
    Piece moving = piece.part(first, piece.to);
    pieces.remove(piece);
    pieces.add(piece.part(piece.from, first - 1));
    pieces.add(moving);
    return moving;
  }
}
