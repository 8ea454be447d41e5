package io.pika.node.store;

import io.pika.node.store.api.Cleanup;
import io.pika.node.store.format.Layout;

/** Looks at expiry times that a {@code KeySpace} hides once they have passed. */
public final class ExpiryProbe {
  private ExpiryProbe() {}

  /** Whether the key is stored, and it or one of its fields may expire by the given time. The caller holds the slot's lock. */
  public static boolean expiresBy(Batch batch, int table, int slot, byte[] key, long timeMs) {
    byte[] head = batch.view(table, slot).readHead(key);
    return head != null && (Layout.expired(head, timeMs)
        || (Layout.cleanup(head) instanceof Cleanup.ExpiringFields fields && fields.dueMs() <= timeMs));
  }
}
