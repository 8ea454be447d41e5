package io.pika.node.store;

import io.pika.node.log.LogException;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.WatchLog;
import io.pika.node.store.slot.WatchedHashes;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries each slot's {@link WatchedHashes} to the next writer in a planned move, as the old writer's last record. The stored index proves
 * that nothing was written in between. A failure only makes open transactions abort. Both methods block, and no command may run meanwhile.
 *
 * <pre>| version 1 | index of this record 8 | watched hashes |</pre>
 */
public final class WatchHandover {
  private static final Logger LOG = LoggerFactory.getLogger(WatchHandover.class);
  private static final byte VERSION = 1;
  private static final byte[] KEY = {Layout.INTERNAL, InternalKeys.WATCHES};
  private static final int HEADER_BYTES = 1 + Long.BYTES;

  private WatchHandover() {}

  /** Logs a record in each watched slot. The caller then waits for their commit. */
  public static void save(Store store, int table, int fromSlot, int toSlot, long epoch) {
    try {
      for (int slot = fromSlot; slot <= toSlot; slot++) {
        int stripe = store.locks().stripe(table, slot);
        store.locks().lock(stripe);
        try {
          save(store, store.slots().state(table, slot), epoch);
        } finally {
          store.locks().unlock(stripe);
        }
      }
    } catch (LogException | TableGoneException error) {
      LOG.warn("table {}: watched keys were not saved, so open transactions may abort: {}", table,
          error.getMessage());
    }
  }

  private static void save(Store store, SlotState slot, long epoch) throws LogException {
    WatchLog log = slot.watchLog();
    if (log == null) {
      return;
    }
    byte[] watched = log.watched(epoch).encode();
    Batch batch = store.batch();
    batch.begin(slot.table(), slot.slot(), epoch);
    new InternalKeys(batch, slot.table(), slot.slot()).put(KEY,
        ByteBuffer.allocate(HEADER_BYTES + watched.length).put(VERSION).putLong(slot.index() + 1).put(watched)
            .array());
    batch.end();
    try {
      batch.commit();
    } catch (LogException error) {
      batch.undo();
      throw error;
    }
  }

  /** Reads all slots in one round of fetches. */
  public static void load(Store store, int table, int fromSlot, int toSlot, long epoch) {
    try {
      WorkingSet.retry(store, batches -> {
        Batch batch = batches.get();
        CacheMissException missed = null;
        for (int slot = fromSlot; slot <= toSlot; slot++) {
          int stripe = store.locks().stripe(table, slot);
          store.locks().lock(stripe);
          try {
            load(store, batch, batch.view(table, slot).state(), epoch);
          } catch (CacheMissException miss) {
            missed = miss;
          } finally {
            store.locks().unlock(stripe);
          }
        }
        if (missed != null) {
          throw missed;
        }
        return true;
      });
    } catch (StoreException | TableGoneException error) {
      LOG.warn("table {}: watched keys were not loaded, so open transactions may abort: {}", table,
          error.getMessage());
    }
  }

  private static void load(Store store, Batch batch, SlotState slot, long epoch) {
    byte[] saved = new InternalKeys(batch, slot.table(), slot.slot()).get(KEY);
    if (saved == null || saved.length < HEADER_BYTES + Long.BYTES) {
      return;
    }
    ByteBuffer in = ByteBuffer.wrap(saved);
    if (in.get() == VERSION && in.getLong() == slot.index()) {
      store.watchLogs().watch(slot);
      WatchLog log = slot.watchLog();
      if (log != null) {
        log.watched(epoch).restore(in);
      }
    }
  }
}
