package io.pika.node.store.flush;

import io.pika.node.store.slot.SlotState;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Slots with effects that RocksDB does not have, in the order in which they are to go there: the one that has waited longest is
 * first, so that keys which are written often are written over in memory as long as may be. Any thread.
 *
 * <p>Each has a position that the log had not passed when the first of these effects was appended. It never decreases along the
 * queue: recovery would have to begin at the first one's.
 */
final class DirtySlots {
  static final long NONE = Long.MAX_VALUE;

  /** @param from no unflushed record of the slot precedes this log position */
  record Queued(SlotState slot, long from, long sinceNanos) {}

  private final ArrayDeque<Queued> slots = new ArrayDeque<>();
  private volatile long oldest = NONE;

  /** Before the append, under the slot's lock. @param end of the log. Returns whether it is the only one */
  synchronized boolean add(SlotState slot, LongSupplier end) {
    slots.addLast(new Queued(slot, end.getAsLong(), System.nanoTime()));
    refresh();
    return slots.size() == 1;
  }

  /** The first one, which is not here any more; null: there is none. */
  synchronized @Nullable Queued poll() {
    Queued first = slots.pollFirst();
    refresh();
    return first;
  }

  /** Before all others, whenever it came. */
  synchronized void putFirst(Queued queued) {
    slots.addFirst(new Queued(queued.slot(), Math.min(queued.from(), oldest), queued.sinceNanos()));
    refresh();
  }

  /** One that is here goes before all others. */
  synchronized void hurry(SlotState slot) {
    for (Iterator<Queued> all = slots.iterator(); all.hasNext();) {
      Queued queued = all.next();
      if (queued.slot() == slot) {
        all.remove();
        putFirst(queued);
        return;
      }
    }
  }

  /** Moves those of the slots that are queued to the front. */
  synchronized void hurry(Set<SlotState> chosen) {
    List<Queued> found = slots.stream().filter(queued -> chosen.contains(queued.slot())).toList();
    slots.removeIf(queued -> chosen.contains(queued.slot()));
    found.forEach(this::putFirst);
  }

  private void refresh() {
    Queued first = slots.peekFirst();
    oldest = first == null ? NONE : first.from();
  }

  /** Of all these slots no effect was appended before this position of the log; {@link #NONE}: there is no slot. */
  long oldest() {
    return oldest;
  }

  /** Up to where all of the log is in slots that have left. @param end of the log */
  synchronized long position(LongSupplier end) {
    return slots.isEmpty() ? end.getAsLong() : oldest;
  }

  /** Whether one of them is, see {@link SlotState#requestFlush}. */
  synchronized boolean isAwaited() {
    return slots.stream().anyMatch(queued -> queued.slot().isFlushRequested());
  }

  /** Since when the first one is here; {@link #NONE}: there is none. By {@link System#nanoTime}. */
  synchronized long sinceNanos() {
    Queued first = slots.peekFirst();
    return first == null ? NONE : first.sinceNanos();
  }
}
