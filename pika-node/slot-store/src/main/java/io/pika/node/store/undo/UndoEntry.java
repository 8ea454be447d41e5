package io.pika.node.store.undo;

import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.slot.SlotState;
import org.jspecify.annotations.Nullable;

/** Reverts a put or delete in a slot's active memtable. The slot stays locked in between, so the memtable is the same. */
public final class UndoEntry implements Runnable {
  private final SlotState slot;
  private final HashedKey key;
  private final byte @Nullable [] before;

  private UndoEntry(SlotState slot, HashedKey key, byte @Nullable [] before) {
    this.slot = slot;
    this.key = key;
    this.before = before;
  }

  /** Both the change and its rollback invalidate what was decoded from the key. */
  public static UndoEntry of(SlotState slot, HashedKey key, byte @Nullable [] before) {
    slot.ranges().decoded().changed(key.bytes());
    return new UndoEntry(slot, key, before);
  }

  @Override
  public void run() {
    slot.writable().restore(key, before);
    slot.ranges().decoded().changed(key.bytes());
  }
}
