package io.pika.node.store;

import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memtable.MemtableEntries;
import io.pika.node.store.slot.SlotCursor;
import io.pika.node.store.slot.SlotLookup;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.WatchLog;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys under {@link Layout#INTERNAL} in one slot of a serverless table. They are logged and stored like data, but no command sees or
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

  /** Deletes the matching entries of one page. The first page starts at {@link #PREFIX}. Returns the start of the next, if any. */
  public Optional<byte[]> deleteIf(byte[] from, BiPredicate<byte[], byte[]> obsolete) {
    SlotState slot = view.state();
    try (SlotCursor cursor = new SlotCursor(batch.meter(), slot, batch.reader(slot), from,
        Layout.INTERNAL_TO)) {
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
