package io.pika.node.store;

import io.pika.node.log.position.Position;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.transaction.TransactionKeys;

/** What replica reads and merges need to know of a slot beyond its {@code KeySpace}. The caller holds the slot's lock. */
public final class SlotProbe {
  private SlotProbe() {}

  public static Position position(Store store, int table, int slot) {
    SlotState state = store.slots().state(table, slot);
    return new Position(state.epoch(), state.index());
  }

  /** See {@link SlotState#whenRecordApplied}. */
  public static boolean whenRecordApplied(Store store, int table, int slot, Runnable action) {
    return store.slots().state(table, slot).whenRecordApplied(action);
  }

  /** Whether a cross-slot transaction has prepared writes here. They may be committed and acknowledged already. */
  public static boolean isPrepared(Batch batch, int table, int slot) {
    return new InternalKeys(batch, table, slot).get(TransactionKeys.prepared()) != null;
  }

  /** Whether the key is stored, and it or one of its fields may expire by the given time. */
  public static boolean expiresBy(Batch batch, int table, int slot, byte[] key, long timeMs) {
    byte[] head = batch.view(table, slot).readHead(key);
    return head != null && (Layout.expired(head, timeMs)
        || (Layout.cleanup(head) instanceof Cleanup.ExpiringFields fields && fields.dueMs() <= timeMs));
  }
}
