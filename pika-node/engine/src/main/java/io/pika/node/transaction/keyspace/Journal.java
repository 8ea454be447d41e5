package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.KeySpace;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/** A transaction's writes in order, each with the action that removes it from the transaction's view. */
final class Journal {
  static final int NO_SLOT = -1;

  private final TransactionMemory.Account memory;
  private final List<Item> items = new ArrayList<>();

  private record Item(IntSupplier slot, Write write, Runnable undo) {}

  Journal(TransactionMemory.Account memory) {
    this.memory = memory;
  }

  /** @param slot asked at commit; a write that has {@link #NO_SLOT} then is dropped */
  void add(IntSupplier slot, Write write, Runnable undo) {
    memory.reserve(write.heapBytes());
    items.add(new Item(slot, write, undo));
  }

  KeySpace.Savepoint savepoint() {
    int size = items.size();
    return () -> {
      while (items.size() > size) {
        Item item = items.removeLast();
        item.undo.run();
        memory.release(item.write.heapBytes());
      }
    };
  }

  /** Messages all go to the lowest written slot, if there is one. That keeps their order and adds no participant. */
  SortedMap<Integer, List<Write>> bySlot() {
    OptionalInt carrier = items.stream().filter(item -> !(item.write instanceof Write.Publish))
        .mapToInt(item -> item.slot.getAsInt()).filter(slot -> slot != NO_SLOT).min();
    SortedMap<Integer, List<Write>> writes = new TreeMap<>();
    for (Item item : items) {
      int slot = item.write instanceof Write.Publish ? carrier.orElseGet(item.slot) : item.slot.getAsInt();
      if (slot != NO_SLOT) {
        writes.computeIfAbsent(slot, _ -> new ArrayList<>()).add(item.write);
      }
    }
    return writes;
  }
}
