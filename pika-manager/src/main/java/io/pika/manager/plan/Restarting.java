package io.pika.manager.plan;

import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.table.PreviousConfiguration;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What it takes to be without a node for the moment of its restart. */
public final class Restarting {
  private Restarting() {}

  /** Who leads what the node leads meanwhile, so that all others lead about as many of its slots. */
  public static List<Move> away(Iterable<TableRecord> tables, Observations observations, int node) {
    List<Move> moves = new ArrayList<>();
    Map<Integer, Integer> given = new HashMap<>();
    for (TableRecord table : tables) {
      for (SlotRange range : ready(table)) {
        if (range.leader() != node || moves.size() == JobRecord.MOST_MOVES) {
          continue;
        }
        PreviousConfiguration.counting(range).stream()
            .filter(heir -> heir != node && observations.of(heir).isAlive())
            .min(Comparator.comparingInt((Integer heir) -> given.getOrDefault(heir, 0))
                .thenComparing(heir -> heir))
            .ifPresent(heir -> {
              given.merge(heir, range.slots(), Integer::sum);
              moves.add(
                  new Move(table.id(), range.from(), range.to(), node, heir, Move.Part.LEADERSHIP));
            });
      }
    }
    return moves;
  }

  private static Collection<SlotRange> ready(TableRecord table) {
    return table.state() == TableState.READY ? table.dataRanges() : List.of();
  }

  /**
   * Slots whose clients have to wait until the node is back, by table: nobody else has a copy, or too few are left for what the
   * table promises with each write.
   */
  public static Map<String, Integer> waiting(Iterable<TableRecord> tables, int node) {
    Map<String, Integer> slots = new TreeMap<>();
    for (TableRecord table : tables) {
      for (SlotRange range : ready(table)) {
        Collection<Integer> counting = PreviousConfiguration.counting(range);
        boolean waits = range.leader() == node && !range.isReplicated()
            || counting.contains(node) && counting.size() > 1
                && table.replication().acks().needed(counting.size()) > counting.size() - 2;
        if (waits) {
          slots.merge(table.name(), range.slots(), Integer::sum);
        }
      }
    }
    return slots;
  }

  /** What is missing for all copies of the node's slots to be as good as each other, in words for people; null: nothing. */
  static @Nullable String missing(Iterable<TableRecord> tables, Observations observations, int node) {
    for (TableRecord table : tables) {
      for (SlotRange range : ready(table)) {
        if (!range.isReplicated() || !range.replicas().contains(node)) {
          continue;
        }
        Observed leader = observations.of(range.leader());
        TreeSet<Integer> late = new TreeSet<>(PreviousConfiguration.counting(range));
        late.removeIf(each -> each == range.leader() || leader.saysInStep(table.id(), range, each));
        if (!leader.isAlive() || leader.appliedVersion() < table.changedVersion()) {
          return "node " + range.leader() + ", which leads " + Settlement.slots(range) + " of "
              + table.name();
        }
        if (!late.isEmpty()) {
          return "node " + late.getFirst() + " to catch up on " + Settlement.slots(range) + " of "
              + table.name();
        }
      }
    }
    return null;
  }
}
