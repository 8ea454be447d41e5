package io.pika.node.control.lease;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.rpc.SlotsAsked;
import io.pika.core.topology.Topology;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * What this process has promised in elections and hand-overs: to take no record and to serve no request of a slot at an epoch smaller than one. In
 * memory only; why that is enough stands in docs/internals/replication.md. Made and asked under the slots'
 * locks, so that whoever took something before is in the position that is answered. Any thread.
 */
public final class EpochFences {
  /** Of tables of which a slot was asked for, a few. */
  private final ConcurrentHashMap<Integer, AtomicLongArray> epochs = new ConcurrentHashMap<>();

  /** Whether something of that epoch may still be taken or served. */
  public boolean allow(int table, int slot, long epoch) {
    if (epochs.isEmpty()) {
      return true;
    }
    AtomicLongArray slots = epochs.get(table);
    return slots == null || promised(slots, slot) <= epoch;
  }

  private static long promised(AtomicLongArray slots, int slot) {
    return slot < slots.length() ? slots.get(slot) : 0;
  }

  /**
   * Under the slot's lock. False: nothing is promised, a greater epoch is known.
   *
   * @param slots of the table, which may become more
   */
  public boolean promise(int table, int slots, int slot, long epoch) {
    AtomicLongArray promised = epochs.compute(table, (id, known) -> {
      AtomicLongArray now = known == null || known.length() < slots ? longer(known, slots) : known;
      now.accumulateAndGet(slot, epoch, Math::max);
      return now;
    });
    return promised.get(slot) == epoch;
  }

  private static AtomicLongArray longer(@Nullable AtomicLongArray known, int slots) {
    AtomicLongArray longer = new AtomicLongArray(slots);
    for (int slot = 0; known != null && slot < known.length(); slot++) {
      longer.set(slot, known.get(slot));
    }
    return longer;
  }

  /**
   * Slots that a node still leads by its topology, and has promised to a greater epoch: nobody serves them before another leader is
   * decided. With the epochs that were promised.
   */
  public List<SlotsAsked> leaderless(Topology topology, int node) {
    SlotList found = new SlotList();
    for (Map.Entry<Integer, AtomicLongArray> each : new TreeMap<>(epochs).entrySet()) {
      Table table = topology.table(each.getKey());
      for (SlotRange range : table == null ? List.<SlotRange>of() : table.ranges()) {
        for (int slot = range.from(); slot <= range.to() && range.leader() == node; slot++) {
          long promised = promised(each.getValue(), slot);
          if (promised > range.epoch()) {
            found.add(each.getKey(), slot, promised);
          }
        }
      }
    }
    return found.slots();
  }

  /** The table is gone. */
  public void forget(int table) {
    epochs.remove(table);
  }
}
