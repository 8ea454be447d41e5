package io.pika.node.store.transfer;

import io.pika.node.admission.Pacer;
import io.pika.node.store.Store;
import io.pika.node.store.api.SlotEntry;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Looks up a sample of a copied slot's keys before the slot can get its first client. That opens its files, caches their indexes and filters,
 * and has the JIT compiler see the read path. One thread.
 */
final class SlotWarmUp {
  private static final int MAX_KEYS = 4096;
  /** A large entry would take the slot's lock for long. */
  private static final int MAX_ENTRY_BYTES = 4096;
  private static final int BYTES_PER_SAMPLE = 256 << 10;

  private final Pacer pacer;
  private final List<byte[]> sample = new ArrayList<>();
  private long skippedBytes;

  SlotWarmUp(Pacer pacer) {
    this.pacer = pacer;
  }

  Pacer pacer() {
    return pacer;
  }

  void saw(SlotEntry entry) {
    int bytes = entry.key().length + entry.value().length;
    skippedBytes += bytes;
    if (skippedBytes >= BYTES_PER_SAMPLE && entry.key()[0] == Layout.META && bytes <= MAX_ENTRY_BYTES
        && sample.size() < MAX_KEYS) {
      sample.add(Arrays.copyOfRange(entry.key(), 1, entry.key().length));
      skippedBytes = 0;
    }
  }

  /** The slot must be complete. */
  void run(Store store, SlotState slot) {
    int stripe = store.locks().stripe(slot.table(), slot.slot());
    for (byte[] key : sample) {
      // Any disk read happens here, without the lock.
      var _ = store.engine().get(Layout.key(slot.prefix(), Layout.meta(key)));
      store.locks().lock(stripe);
      try {
        var _ = store.batch().slot(slot.table(), slot.slot()).find(key);
      } finally {
        store.locks().unlock(stripe);
      }
      pacer.checkpoint();
    }
  }
}
