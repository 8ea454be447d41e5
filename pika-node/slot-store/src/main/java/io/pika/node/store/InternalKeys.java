package io.pika.node.store;

import io.pika.node.store.api.KeySpace;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memtable.MemtableEntries;
import io.pika.node.store.slot.OrphanedKeys;
import io.pika.node.store.slot.SlotCursor;
import io.pika.node.store.slot.SlotLookup;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.WatchLog;
import io.pika.node.store.transaction.TransactionKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys under {@link Layout#INTERNAL} in one slot. They are logged and stored like data, but no command sees or
 * counts them, and FLUSHDB keeps them. Used under the slot's lock. Reads may miss the cache; writes read nothing, and belong to the record of
 * the running command.
 */
public final class InternalKeys {
  /** A key's first byte. */
  public static final byte PREFIX = Layout.INTERNAL;
  /** A key's second byte. */
  public static final byte WATCHES = 0;
  public static final byte REPLY = 1;
  private static final int PAGE_ROWS = 512;
  private static final int PAGE_BYTES = 1 << 20;

  private final Batch batch;
  private final SlotView view;

  public InternalKeys(Batch batch, int table, int slot) {
    this.batch = batch;
    this.view = batch.view(table, slot);
  }

  /** Of the slot's newest record. */
  public long index() {
    return view.state().index();
  }

  /** Whether a key was watched since the newest record. That WATCH survives a suspend only if no record follows. */
  public boolean isJustWatched(long epoch) {
    WatchLog log = view.state().watchLog();
    return log != null && log.watched(epoch).newestStamp() == index();
  }

  public byte @Nullable [] get(byte[] key) {
    return SlotLookup.read(view.state(), HashedKey.of(key), batch.reader(view.state()));
  }

  /** Comes after the command's own effects, and is exempt from their limits. */
  public void put(byte[] key, byte[] value) {
    MemtableEntries entries = view.state().writable().entries();
    int moves = entries.moves();
    batch.limit(Long.MAX_VALUE);
    batch.unbounded(() -> batch.put(view.state(), HashedKey.of(key), value));
    view.isRearranged |= entries.moves() != moves;
  }

  /** Like {@link #put}, for a key of {@link TransactionKeys} that does not exist. If it is deleted before a flush, it leaves no tombstone. */
  public void addTransactionRow(byte[] key, byte[] value) {
    batch.limit(Long.MAX_VALUE);
    batch.unbounded(() -> batch.add(view.state(), HashedKey.of(key), value));
    batch.store.transactionSlots().add(view.table(), view.slot());
  }

  /** Exempt from limits, like {@link #put}. */
  public void delete(byte[] key) {
    batch.limit(Long.MAX_VALUE);
    batch.unbounded(() -> batch.delete(view.state(), key));
  }

  /** The first rows of a range that excludes its end. */
  public <T> List<T> scan(byte[] from, byte[] to, int limit, BiFunction<byte[], byte[], T> decode) {
    List<T> rows = new ArrayList<>();
    try (SlotCursor cursor = new SlotCursor(batch.meter(), view.state(), batch.reader(view.state()), from,
        to)) {
      cursor.seek(from);
      while (rows.size() < limit && cursor.next()) {
        rows.add(decode.apply(cursor.key(), cursor.value()));
      }
    }
    return rows;
  }

  boolean hasTransactionRows() {
    return !scan(TransactionKeys.prepared(), TransactionKeys.end(), 1, (key, _) -> key).isEmpty();
  }

  /** Whether {@link #markLockLoaded} was called at this epoch, and the slot has neither been replaced nor applied a record since. */
  public static boolean isLockLoaded(Batch batch, int table, int slot, long epoch) {
    return batch.view(table, slot).state().lockEpoch() == epoch;
  }

  public void markLockLoaded(long epoch) {
    view.state().lockEpoch(epoch);
  }

  public static void unloadLock(Store store, int table, int slot) {
    SlotState state = store.slots().loaded(table, slot);
    if (state != null) {
      state.lockEpoch(0);
    }
  }

  /** How many keys a bulk delete may take into one record: fewer than usual if the slot has search indexes. */
  public int deletesPerRecord(int usual) {
    return new DerivedWrites(batch, view).deletesPerRecord(usual);
  }

  /** Runs a step of the search indexes' backfill. The expirer runs the others. */
  public void backfillIndexes() {
    new DerivedWrites(batch, view).backfill();
  }

  /** Has the expirer look at this slot soon. It writes nothing. */
  public void wakeExpirer() {
    batch.due(view.state(), view.nowMs());
  }

  /** The first keys that are due in the expiry index. Whatever has expired and is still stored is in one of them. */
  public List<byte[]> dueKeys(int limit) {
    List<byte[]> keys = new ArrayList<>();
    try (SlotCursor cursor = new SlotCursor(batch.meter(), view.state(), batch.reader(view.state()),
        Layout.EXPIRY_FROM, Layout.EXPIRY_TO)) {
      cursor.seek(view.state().firstExpiry(batch.epoch));
      while (keys.size() < limit && cursor.next() && Layout.dueOf(cursor.key()) <= view.nowMs()) {
        keys.add(Layout.userKeyOfExpiry(cursor.key()));
      }
    }
    return keys;
  }

  /** Tells the slot's own keys from orphaned ones. Empty if it has no orphans. */
  public Optional<Predicate<byte[]>> ownKeysAfterSplit() {
    int slot = view.slot();
    return Optional.ofNullable(OrphanedKeys.of(view.state(), batch.reader(view.state())))
        .map(orphans -> key -> orphans.isOwn(slot, key));
  }

  /** Reads the slot's keys at a transaction's time. */
  public <T> T readAt(long timeMs, Function<KeySpace, T> read) {
    long batchMs = batch.nowMs();
    batch.nowMs(timeMs);
    try {
      return read.apply(view);
    } finally {
      batch.nowMs(batchMs);
    }
  }

  /** Writes the slot's keys at a transaction's time. The record is begun first, so that it keeps the batch's time. */
  public void writeAt(long timeMs, Consumer<KeySpace> write) {
    batch.record(view.state());
    readAt(timeMs, keys -> {
      write.accept(keys);
      view.flushCollections();
      return keys;
    });
  }

  /** Deletes the matching entries of one page, never transaction rows. The first page starts at {@link #PREFIX}. Returns the start of the next, if any. */
  public Optional<byte[]> deleteIf(byte[] from, BiPredicate<byte[], byte[]> obsolete) {
    SlotState slot = view.state();
    try (SlotCursor cursor = new SlotCursor(batch.meter(), slot, batch.reader(slot), from,
        TransactionKeys.prepared())) {
      cursor.seek(from);
      long bytes = 0;
      for (int rows = 0; cursor.next(); rows++) {
        if (rows == PAGE_ROWS || bytes >= PAGE_BYTES) {
          return Optional.of(cursor.key());
        }
        bytes += cursor.value().length;
        if (obsolete.test(cursor.key(), cursor.value())) {
          batch.delete(slot, cursor.key());
        }
      }
    }
    return Optional.empty();
  }
}
