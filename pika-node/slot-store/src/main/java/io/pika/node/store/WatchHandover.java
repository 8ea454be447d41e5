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
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries each slot's {@link WatchedHashes} to the next writer in a planned move or across a suspend, as the old writer's last record. The stored
 * index proves that nothing was written in between. A failure only makes open transactions abort. All methods block, and no command may run meanwhile.
 *
 * <pre>| version 1 | index of this record 8 | watched hashes | after a suspend: time of the last WATCH 8 |</pre>
 */
public final class WatchHandover {
  /** A leader never hears of UNWATCH or of a disconnect, so a suspend assumes that older watches have ended. */
  public static final Duration RETENTION = Duration.ofHours(1);
  private static final Logger LOG = LoggerFactory.getLogger(WatchHandover.class);
  private static final byte VERSION = 1;
  private static final byte[] KEY = {Layout.INTERNAL, InternalKeys.WATCHES};
  private static final int HEADER_BYTES = 1 + Long.BYTES;

  private WatchHandover() {}

  private interface SlotSaver {
    /** Under the slot's lock. Returns whether the slot's newest record now holds its watches. */
    boolean save(SlotState slot) throws LogException;
  }

  /** Logs a record in each watched slot. The caller then waits for their commit. */
  public static void save(Store store, int table, int fromSlot, int toSlot, long epoch) {
    saveEach(store, table, fromSlot, toSlot, slot -> {
      WatchLog log = slot.watchLog();
      if (log != null) {
        write(store.batch(), slot, epoch, log.watched(epoch).encode());
      }
      return log != null;
    });
  }

  /**
   * Like {@link #save} for a whole table, but only where a watch may still be open. If there is one, slot 0 gets a record too, so that a wake has
   * to look into only that slot.
   */
  public static void saveAtSuspend(Store store, int table, int lastSlot, long epoch) {
    boolean inOtherSlots = saveEach(store, table, 1, lastSlot, slot -> saveIfOpen(store, slot, epoch));
    saveEach(store, table, 0, 0, slot -> {
      if (!inOtherSlots) {
        return saveIfOpen(store, slot, epoch);
      }
      saveWithTime(store.batch(), slot, beginWatching(store, slot, epoch), epoch);
      return true;
    });
  }

  /** Returns whether any slot was saved. */
  private static boolean saveEach(Store store, int table, int fromSlot, int toSlot, SlotSaver saver) {
    boolean any = false;
    try {
      for (int slot = fromSlot; slot <= toSlot; slot++) {
        int stripe = store.locks().stripe(table, slot);
        store.locks().lock(stripe);
        try {
          any |= saver.save(store.slots().state(table, slot));
        } finally {
          store.locks().unlock(stripe);
        }
      }
    } catch (LogException | TableGoneException error) {
      LOG.warn("table {}: watched keys were not saved, so open transactions may abort: {}", table,
          error.getMessage());
    }
    return any;
  }

  private static boolean saveIfOpen(Store store, SlotState slot, long epoch) throws LogException {
    WatchLog log = slot.watchLog();
    if (log == null) {
      return false;
    }
    Batch batch = store.batch();
    WatchedHashes watched = log.watched(epoch);
    if (watched.isEmpty() || batch.nowMs() - watched.lastWatchMs(batch.nowMs()) > RETENTION.toMillis()) {
      return false;
    }
    saveWithTime(batch, slot, watched, epoch);
    return true;
  }

  private static void saveWithTime(Batch batch, SlotState slot, WatchedHashes watched, long epoch)
      throws LogException {
    if (!watched.isSavedIn(slot.index())) {
      byte[] hashes = watched.encode();
      write(batch, slot, epoch, ByteBuffer.allocate(hashes.length + Long.BYTES).put(hashes)
          .putLong(watched.lastWatchMs(batch.nowMs())).array());
    }
  }

  private static void write(Batch batch, SlotState slot, long epoch, byte[] watched) throws LogException {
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

  /** Reads the first slot, and the others only if {@link #saveAtSuspend} has left a record there. */
  public static void loadAtWake(Store store, int table, int fromSlot, int toSlot, long epoch) {
    if (loadEach(store, table, fromSlot, fromSlot, epoch)) {
      load(store, table, fromSlot + 1, toSlot, epoch);
    }
  }

  /** Reads all slots in one round of fetches. */
  public static void load(Store store, int table, int fromSlot, int toSlot, long epoch) {
    loadEach(store, table, fromSlot, toSlot, epoch);
  }

  /** Returns whether any slot's newest record holds its watches. */
  private static boolean loadEach(Store store, int table, int fromSlot, int toSlot, long epoch) {
    try {
      return WorkingSet.retry(store, batches -> {
        Batch batch = batches.get();
        CacheMissException missed = null;
        boolean any = false;
        for (int slot = fromSlot; slot <= toSlot; slot++) {
          int stripe = store.locks().stripe(table, slot);
          store.locks().lock(stripe);
          try {
            any |= load(store, batch, batch.view(table, slot).state(), epoch);
          } catch (CacheMissException miss) {
            missed = miss;
          } finally {
            store.locks().unlock(stripe);
          }
        }
        if (missed != null) {
          throw missed;
        }
        return any;
      });
    } catch (StoreException | TableGoneException error) {
      LOG.warn("table {}: watched keys were not loaded, so open transactions may abort: {}", table,
          error.getMessage());
      return false;
    }
  }

  private static boolean load(Store store, Batch batch, SlotState slot, long epoch) {
    byte[] saved = new InternalKeys(batch, slot.table(), slot.slot()).get(KEY);
    if (saved == null || saved.length < HEADER_BYTES + Long.BYTES) {
      return false;
    }
    ByteBuffer in = ByteBuffer.wrap(saved);
    if (in.get() != VERSION || in.getLong() != slot.index()) {
      return false;
    }
    beginWatching(store, slot, epoch).restore(in, slot.index(), batch.nowMs());
    return true;
  }

  private static WatchedHashes beginWatching(Store store, SlotState slot, long epoch) {
    return store.watchLogs().watch(slot).watched(epoch);
  }
}
