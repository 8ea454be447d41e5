package io.pika.node.store.slot;

import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.EngineReader;
import io.pika.node.store.format.Layout;
import org.jspecify.annotations.Nullable;

/** The slots of a part of a table that may have keys, ascending, without making any. One thread, no lock. */
public final class SlotWalk implements AutoCloseable {
  private final int table;
  private final int to;
  private final @Nullable TableSlots memory;
  private final EngineReader engine;
  private @Nullable EngineIterator stored;
  private int at;
  /** The next slot in RocksDB that is not below {@link #at}; past the end: none. */
  private int baseNext = -1;

  SlotWalk(int table, int from, int to, @Nullable TableSlots memory, EngineReader engine) {
    this.table = table;
    this.at = from;
    this.to = to;
    this.memory = memory;
    this.engine = engine;
  }

  /** The next slot; -1: there is none. */
  public int next() {
    if (at > to) {
      return -1;
    }
    int inMemory = nextInMemory();
    int found = inMemory == at ? at : Math.min(nextStored(), inMemory);
    at = found == Integer.MAX_VALUE ? at : found + 1;
    return found > to ? -1 : found;
  }

  /** Costs a seek: those that were touched need none. */
  private int nextStored() {
    if (baseNext < at) {
      if (stored == null) {
        stored = engine.iterate(Layout.prefix(table, at), Layout.prefix(table, to + 1));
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
