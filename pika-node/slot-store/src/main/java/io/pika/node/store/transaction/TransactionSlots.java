package io.pika.node.store.transaction;

import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;

/** The slots that may hold transaction rows, so that recovery need not search the others. Thread-safe. */
public final class TransactionSlots {
  public record Slot(int table, int slot) implements Comparable<Slot> {
    @Override
    public int compareTo(Slot other) {
      return table != other.table ? Integer.compare(table, other.table) : Integer.compare(slot, other.slot);
    }
  }

  private final NavigableSet<Slot> slots = new ConcurrentSkipListSet<>();
  private volatile boolean complete;

  /** False after a start, until the stored slots of all tables have been searched. */
  public boolean isComplete() {
    return complete;
  }

  public void markComplete() {
    complete = true;
  }

  public void add(int table, int slot) {
    slots.add(new Slot(table, slot));
  }

  /** The caller holds the slot's lock, and has found no rows. */
  public void remove(int table, int slot) {
    slots.remove(new Slot(table, slot));
  }

  public void removeTable(int table) {
    slots.subSet(new Slot(table, 0), new Slot(table, Integer.MAX_VALUE)).clear();
  }

  /** Includes both ends. */
  public List<Integer> between(int table, int from, int to) {
    return slots.subSet(new Slot(table, from), new Slot(table, to + 1)).stream().map(Slot::slot).toList();
  }

  public List<Slot> all() {
    return List.copyOf(slots);
  }
}
