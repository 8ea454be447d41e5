package io.pika.node.store.slot;

import io.pika.node.store.format.Layout;
import io.pika.node.store.rocksdb.RocksEngine;
import org.jspecify.annotations.Nullable;

/** The slots of a part of a table that may have keys, ascending, without making any. One thread, no lock. */
public final class SlotWalk implements AutoCloseable {
  private final int table;
  private final int to;
  private final @Nullable TableSlots memory;
  private final RocksEngine base;
  private RocksEngine.@Nullable Iteration stored;
  private int at;
  /** The next slot in RocksDB that is not below {@link #at}; past the end: none. */
  private int baseNext = -1;

  public SlotWalk(int table, int from, int to, @Nullable TableSlots memory, RocksEngine base) {
    this.table = table;
    this.at = from;
    this.to = to;
    this.memory = memory;
    this.base = base;
  }

  /** The next slot; -1: there is none. */
  public int next() {
    int inMemory = nextInMemory();
    int found = inMemory == at ? at : Math.min(nextStored(), inMemory);
    at = found == Integer.MAX_VALUE ? at : found + 1;
    return found > to ? -1 : found;
  }

  /** Costs a seek: those that were touched need none. */
  private int nextStored() {
    if (baseNext < at) {
      if (stored == null) {
        stored = base.iterate(Layout.prefix(table, at), Layout.prefix(table, to + 1));
      }
      stored.seek(Layout.prefix(table, at));
      baseNext = stored.valid() ? Layout.slotOf(stored.key()) : Integer.MAX_VALUE;
    }
    return baseNext;
  }

  private int nextInMemory() {
    if (memory != null) {
      for (int slot = at; slot <= to && slot < memory.bound(); slot++) {
        if (memory.find(slot) != null) {
          return slot;
        }
      }
    }
    return Integer.MAX_VALUE;
  }

  @Override
  public void close() {
    if (stored != null) {
      stored.close();
    }
  }
}
