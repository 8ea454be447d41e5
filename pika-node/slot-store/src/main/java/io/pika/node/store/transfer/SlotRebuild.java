package io.pika.node.store.transfer;

import io.pika.node.admission.Pacer;
import io.pika.node.log.LogException;
import io.pika.node.log.LogRecord;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.store.Replay;
import io.pika.node.store.Store;
import io.pika.node.store.api.SlotEntry;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.StoreException.Kind;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.engine.EngineFile;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.EngineRange;
import io.pika.node.store.format.FullSyncState;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.Layout.SlotHeader;
import io.pika.node.store.slot.SlotState;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a slot anew from another node's contents of it. Why a crash at any instant leaves it in copy, or whole:
 * <ol>
 * <li>One write of RocksDB deletes what was there and says that the slot is in copy. It is durable before anything else is written;
 * from then on nobody is given the slot, and it takes no record.
 * <li>That write has the log's position, up to where the log is synced before. What the log has of the slot up to there is of what was
 * here before, and no recovery applies it again, whatever its epoch and index.
 * <li>Contents go straight to RocksDB. They are too many for the write tier, and nothing of them counts yet. {@link #load} ingests
 * most of them as files.
 * <li>One write has the new header and ends the state in copy. RocksDB keeps writes in their order, so whoever finds it finds all
 * contents. It is durable before the slot takes a record, so the log never has records that go on from what was lost.
 * </ol>
 * One thread. A rebuild that is given up is begun again from the start; until then the slot stays in copy.
 */
public final class SlotRebuild {
  private static final Logger LOG = LoggerFactory.getLogger(SlotRebuild.class);
  /** Only somebody who still writes to the slot makes a second one necessary. */
  private static final int MOST_TRIES = 8;

  /** A smaller slot gets no file of its own. */
  private static final long MIN_LOAD_BYTES = 1 << 20;
  private static final long FILE_BYTES = 64 << 20;

  private final Store store;
  private final SlotState slot;
  private byte @Nullable [] last;
  private long keys;
  /** Some of the keys are not the slot's own, and are not counted in its summary. */
  private boolean strays;
  private long bytes;
  private @Nullable EngineFile file;
  private @Nullable SlotWarmUp warmUp;

  private SlotRebuild(Store store, SlotState slot) {
    this.store = store;
    this.slot = slot;
  }

  /**
   * Asked under the slot's lock, before anything is deleted: who promises something of the slot later finds it in copy.
   */
  public interface Leave {
    /** @param epoch of the newest record that is here */
    boolean toDelete(long epoch);
  }

  /**
   * Deletes all that is here of a slot. Waits for a running flush.
   *
   * @param leave refuses where the contents may be needed
   * @return null: it has refused, and nothing is changed
   * @throws TableGoneException the table is being dropped
   * @throws StoreException the disk has trouble; the slot may be in copy
   */
  public static @Nullable SlotRebuild begin(Store store, int table, int slot, Leave leave) {
    SlotRebuild rebuild = mark(store, table, slot, leave);
    if (rebuild != null) {
      store.engine().flush();
    }
    return rebuild;
  }

  static @Nullable SlotRebuild mark(Store store, int table, int slot, Leave leave) {
    store.flusher().lockRounds();
    try {
      List<EngineRange> stored = storedData(store, Layout.prefix(table, slot));
      for (int i = 0; i < MOST_TRIES; i++) {
        // A slot that was not written lately needs no sync for it.
        long synced = i == 0 ? store.log().syncedPosition() : store.log().endPosition();
        if (i > 0) {
          store.log().sync();
        }
        Mark mark = mark(store, table, slot, synced, leave, stored);
        if (!mark.moved) {
          return mark.slot == null ? null : new SlotRebuild(store, mark.slot);
        }
      }
      throw new StoreException(Kind.DISK, "a full sync cannot start: the slot keeps receiving records");
    } catch (LogException e) {
      throw new StoreException(Kind.DISK, "a full sync cannot start: " + e.getMessage(), e);
    } finally {
      store.flusher().unlockRounds();
    }
  }

  /** @param slot that is in copy; null: nothing was changed */
  private record Mark(@Nullable SlotState slot, boolean moved) {
    static final Mark REFUSED = new Mark(null, false);
    /** It has records behind the position. */
    static final Mark MOVED = new Mark(null, true);
  }

  private static Mark mark(Store store, int table, int slot, long synced, Leave leave,
      List<EngineRange> stored) {
    int[] stripes = {store.locks().stripe(table, slot)};
    store.locks().lock(stripes);
    try {
      SlotState before = store.slots().anyState(table, slot);
      if (!leave.toDelete(before.epoch())) {
        return Mark.REFUSED;
      }
      if (before.position() > synced) {
        return Mark.MOVED;
      }
      SlotHeader inCopy = SlotHeader.NONE.with(new FullSyncState(false, synced, 0));
      erase(store, before.prefix(), inCopy, stored);
      return new Mark(replaceState(store, before, inCopy), false);
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /** The range to delete, if it has any data: a tombstone would keep ingested files out of the bottom level. Under the lock of rounds. */
  private static List<EngineRange> storedData(Store store, byte[] prefix) {
    byte[] from = Layout.key(prefix, Layout.DATA_FROM);
    byte[] to = Layout.key(prefix, Layout.DATA_TO);
    try (EngineIterator rows = store.engine().iterate(from, to)) {
      rows.seek(from);
      if (!rows.valid()) {
        return List.of();
      }
    } catch (StoreException damaged) {
      LOG.warn("Replacing an unreadable slot: {}", damaged.getMessage());
    }
    return List.of(new EngineRange(from, to));
  }

  private static void erase(Store store, byte[] prefix, SlotHeader inCopy, List<EngineRange> stored) {
    try (EngineBatch batch = store.engine().newBatch()) {
      stored.forEach(range -> batch.deleteRange(range.from(), range.to()));
      batch.put(Layout.key(prefix, Layout.HEADER_KEY), Layout.encode(inCopy));
      Replay.name(store.engine(), batch, inCopy.copied().logPosition());
      batch.commit();
    }
    store.compactor().offer(stored);
  }

  /** What is known of where a slot's contents came from. */
  public static FullSyncState copied(Store store, int table, int slot) {
    int[] stripes = {store.locks().stripe(table, slot)};
    store.locks().lock(stripes);
    try {
      return store.slots().anyState(table, slot).copied();
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /** What is {@linkplain #load loaded} from now on is in the caches when {@link #finish} returns. */
  public void warmCaches(Pacer pacer) {
    warmUp = new SlotWarmUp(pacer);
  }

  /** The last key that was written; null: none. */
  public byte @Nullable [] last() {
    return last;
  }

  /**
   * @param entries behind the {@link #last} one, in the order of their keys
   * @throws TableGoneException the table was dropped, or the slot is copied by another
   * @throws IllegalArgumentException they are not; nothing was written
   */
  public void write(List<SlotEntry> entries) {
    byte[] before = last;
    for (SlotEntry entry : entries) {
      if (!belongsBehind(before, entry.key())) {
        throw new IllegalArgumentException("a full sync entry is out of order or outside the slot");
      }
      before = entry.key();
    }
    long count = keys;
    try (EngineBatch batch = store.engine().newBatch()) {
      for (SlotEntry entry : entries) {
        count += entry.key()[0] == Layout.META ? 1 : 0;
        strays |= entry.key()[0] == Layout.STRAYS;
        byte[] key = Layout.key(slot.prefix(), entry.key());
        bytes += key.length + entry.value().length;
        if (file == null || !file.offer(key, entry.value())) {
          batch.put(key, entry.value());
        }
      }
      if (file == null || !batch.isEmpty()) {
        write(batch);
      }
    }
    last = before;
    keys = count;
  }

  /** Like {@link #write(List)}, but through files once the slot is large. The caller must call {@link #closeFile} in the end. */
  public void load(List<SlotEntry> entries) {
    if (file == null && bytes >= MIN_LOAD_BYTES) {
      file = store.engine().newFile().orElse(null);
    }
    write(entries);
    if (warmUp != null) {
      entries.forEach(warmUp::saw);
    }
    if (file != null && file.bytes() >= FILE_BYTES) {
      ingest();
    }
  }

  private void ingest() {
    if (file != null && file.bytes() > 0) {
      file.seal();
      if (warmUp != null) {
        file.warm(warmUp.pacer()::checkpoint);
      }
      whileCurrent(file::ingest);
    }
    closeFile();
  }

  /** Discards what was loaded and not yet ingested. */
  public void closeFile() {
    if (file != null) {
      file.close();
      file = null;
    }
  }

  /** Changes what was written, in any order: what has become of the copied slot since. */
  void change(List<LogRecord.Effect> effects) {
    try (EngineBatch batch = store.engine().newBatch()) {
      for (LogRecord.Effect effect : effects) {
        switch (effect) {
          case LogRecord.Put put -> {
            strays |= put.key()[0] == Layout.STRAYS;
            batch.put(Layout.key(slot.prefix(), put.key()), put.value());
          }
          case LogRecord.Delete delete -> batch.delete(Layout.key(slot.prefix(), delete.key()));
          case LogRecord.DeleteRange range -> batch.deleteRange(Layout.key(slot.prefix(), range.from()),
              Layout.key(slot.prefix(), range.to()));
          case LogRecord.DropTable drop -> throw new IllegalStateException("a drop in a record of one slot");
        }
      }
      write(batch);
    }
  }

  private static boolean belongsBehind(byte @Nullable [] before, byte[] key) {
    boolean isNext = before == null
        ? Layout.ORDER.compare(key, Layout.DATA_FROM) >= 0
        : Layout.ORDER.compare(key, before) > 0;
    return isNext && Layout.ORDER.compare(key, Layout.DATA_TO) < 0;
  }

  private void write(EngineBatch batch) {
    whileCurrent(batch::commit);
  }

  /** The table is not dropped meanwhile: that would leave behind what is written here after. */
  private void whileCurrent(Runnable write) {
    store.flusher().lockRounds();
    try {
      checkCurrent();
      write.run();
    } finally {
      store.flusher().unlockRounds();
    }
  }

  private void checkCurrent() {
    int[] stripes = {store.locks().stripe(slot.table(), slot.slot())};
    store.locks().lock(stripes);
    try {
      if (!store.slots().isCurrent(slot)) {
        throw TableGoneException.inCopy(slot.table(), slot.slot());
      }
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /**
   * All was written: the slot is whole, and may take the records that follow.
   *
   * @param summary of what was copied
   * @throws IllegalArgumentException what was written is not that
   */
  public void finish(SlotSummary summary) {
    ingest();
    SlotHeader header = writeHeader(summary);
    store.engine().flush();
    open(header);
    if (warmUp != null) {
      warmUp.run(store, slot);
    }
  }

  SlotHeader writeHeader(SlotSummary summary) {
    if (summary.keys() != keys && !strays) {
      throw new IllegalArgumentException("the full sync has a key count of " + keys + " instead of "
          + summary.keys());
    }
    SlotHeader header = SlotHeader.of(summary, slot.copied().done(summary.newest().index()));
    try (EngineBatch batch = store.engine().newBatch()) {
      batch.put(Layout.key(slot.prefix(), Layout.HEADER_KEY), Layout.encode(header));
      write(batch);
    }
    return header;
  }

  /** Behind {@link #writeHeader}, which must be durable. */
  void open(SlotHeader header) {
    store.flusher().lockRounds();
    int[] stripes = {store.locks().stripe(slot.table(), slot.slot())};
    store.locks().lock(stripes);
    try {
      if (!store.slots().isCurrent(slot)) {
        throw TableGoneException.inCopy(slot.table(), slot.slot());
      }
      replaceState(store, slot, header);
    } finally {
      store.locks().unlock(stripes);
      store.flusher().unlockRounds();
    }
    store.slots().findDue(slot.table(), slot.slot());
  }

  private static SlotState replaceState(Store store, SlotState before, SlotHeader header) {
    store.flusher().forget(before);
    return store.slots().replace(before, header);
  }
}
