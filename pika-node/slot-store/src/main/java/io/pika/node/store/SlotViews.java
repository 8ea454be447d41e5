package io.pika.node.store;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The slots that one batch has touched, in the order of the first touch. A hot path: each command looks for its slot, in
 * a table with open places that is at most half full.
 */
final class SlotViews {
  private static final int FIRST = 4;

  private SlotView[] inOrder = new SlotView[FIRST];
  private @Nullable SlotView[] places = new @Nullable SlotView[2 * FIRST];
  private int size;

  @Nullable
  SlotView find(int table, int slot) {
    int mask = places.length - 1;
    int place = place(table, slot) & mask;
    for (SlotView view = places[place]; view != null; view = places[place]) {
      if (view.slot() == slot && view.table() == table) {
        return view;
      }
      place = place + 1 & mask;
    }
    return null;
  }

  /** One that is not there. */
  void add(SlotView view) {
    if (size == inOrder.length) {
      grow(2 * size);
    }
    inOrder[size++] = view;
    put(view);
  }

  void clear() {
    Arrays.fill(inOrder, 0, size, null);
    Arrays.fill(places, null);
    size = 0;
  }

  /** There may be so many. */
  void expect(int slots) {
    if (slots > inOrder.length) {
      grow(Integer.highestOneBit(2 * slots - 1));
    }
  }

  /** @param room a power of two */
  private void grow(int room) {
    inOrder = Arrays.copyOf(inOrder, room);
    places = new @Nullable SlotView[2 * room];
    for (int i = 0; i < size; i++) {
      put(inOrder[i]);
    }
  }

  private void put(SlotView view) {
    int mask = places.length - 1;
    int place = place(view.table(), view.slot()) & mask;
    while (places[place] != null) {
      place = place + 1 & mask;
    }
    places[place] = view;
  }

  /** Neighbouring slots of a table lie side by side. */
  private static int place(int table, int slot) {
    return table * 0x9e3779b1 + slot;
  }

  /** The batch's records are about to be appended to the log. */
  void beforeAppend(Store store) {
    for (int i = 0; i < size; i++) {
      if (inOrder[i].hasRecord()) {
        inOrder[i].reportChanges();
        store.markDirty(inOrder[i].state());
      }
    }
  }

  /** The log now ends at this position. */
  void appended(Store store, long end) {
    long grown = 0;
    for (int i = 0; i < size; i++) {
      if (inOrder[i].hasRecord()) {
        inOrder[i].logged(end);
        grown += store.flusher().takeGrowth(inOrder[i].state());
      }
    }
    store.flusher().grew(grown, end);
  }

  long newestPosition() {
    long newest = 0;
    for (int i = 0; i < size; i++) {
      newest = Math.max(newest, inOrder[i].state().position());
    }
    return newest;
  }

  void forEach(Consumer<SlotView> action) {
    for (int i = 0; i < size; i++) {
      action.accept(inOrder[i]);
    }
  }
}
