package io.pika.node.store;

import io.pika.node.log.LogException;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotState;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The open {@link SlotImage}s of a store. Whoever takes them bounds their number and their time, because RocksDB keeps what was
 * overwritten since. Any thread.
 */
public final class SlotImages {
  /** Effects in memory of a slot that are brought down before they would be copied under its lock. */
  private static final long FLUSHED_FIRST_BYTES = 1 << 20;
  /** As long as a short command may take. */
  private static final long PATIENCE_NANOS = 5_000_000;

  private final Store store;
  private final Set<SlotImage> open = new HashSet<>();

  SlotImages(Store store) {
    this.store = store;
  }

  /**
   * What a slot has now. May wait for a flush.
   *
   * @throws TableGoneException nobody may look
   */
  public SlotImage take(int table, int slot) {
    long bytes = bytesToCopy(table, slot);
    if (bytes > FLUSHED_FIRST_BYTES) {
      flush(table, slot, bytes);
    }
    // That flush skips a busy slot.
    if (bytes > FLUSHED_FIRST_BYTES && bytesToCopy(table, slot) > FLUSHED_FIRST_BYTES) {
      flush();
    }
    int[] stripes = {store.locks().stripe(table, slot)};
    store.locks().lock(stripes);
    try {
      return take(store.slots().state(table, slot));
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /** What the engine has of a slot, without its memtables. Throws {@link TableGoneException} as {@link #take} does. */
  public SlotImage takeStored(int table, int slot) {
    int stripe = store.locks().stripe(table, slot);
    // A round may write the slot's frozen memtable without its lock.
    store.flusher().lockRounds();
    store.locks().lock(stripe);
    try {
      SlotState state = store.slots().state(table, slot);
      byte[] header = store.engine().get(Layout.key(state.prefix(), Layout.HEADER_KEY));
      return open(store.slots().overlay(state),
          (header == null ? Layout.SlotHeader.NONE : Layout.header(header)).summary());
    } finally {
      store.locks().unlock(stripe);
      store.flusher().unlockRounds();
    }
  }

  private void flush(int table, int slot, long bytes) {
    SlotState state = store.slots().loaded(table, slot);
    try {
      store.flusher().flush(store.log(), state == null ? Set.of() : Set.of(state), bytes);
    } catch (LogException e) {
      throw new StoreException(StoreException.Kind.DISK, "flushing failed: " + e.getMessage(), e);
    }
  }

  /** Brings down what is in memory, of all slots. */
  public void flush() {
    try {
      store.flusher().flush(store.log());
    } catch (LogException e) {
      throw new StoreException(StoreException.Kind.DISK, "flushing failed: " + e.getMessage(), e);
    }
  }

  /**
   * What a slot has now, for a thread that others wait for. Null: a command holds the slot, or more than so many bytes would have to be
   * copied from memory.
   *
   * @throws TableGoneException nobody may look
   */
  public @Nullable SlotImage takeIfCheap(int table, int slot, long mostBytes) {
    int stripe = store.locks().stripe(table, slot);
    if (!store.locks().tryLock(stripe, PATIENCE_NANOS)) {
      return null;
    }
    try {
      SlotState state = store.slots().state(table, slot);
      return state.bytesInMemory() > mostBytes ? null : take(state);
    } finally {
      store.locks().unlock(stripe);
    }
  }

  /** Under the slot's lock. */
  private SlotImage take(SlotState state) {
    return open(state.part(Layout.DATA_FROM, Layout.DATA_TO), state.header().summary());
  }

  private synchronized SlotImage open(SlotState inMemory, SlotSummary summary) {
    SlotImage image = new SlotImage(this, inMemory, summary, store.engine().snapshot(inMemory.prefix()));
    open.add(image);
    return image;
  }

  /** Has what is in memory of a slot go down as soon as deleted ranges do. Does not wait for it. */
  public void flushSoon(int table, int slot) {
    int stripe = store.locks().stripe(table, slot);
    store.locks().lock(stripe);
    try {
      store.slots().state(table, slot).requestFlush();
    } finally {
      store.locks().unlock(stripe);
    }
  }

  /** What an image would have to copy under the slot's lock now. */
  public long bytesToCopy(int table, int slot) {
    int[] stripes = {store.locks().stripe(table, slot)};
    store.locks().lock(stripes);
    try {
      return store.slots().state(table, slot).bytesInMemory();
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /** The table is about to go, with its files. Returns when nobody reads them. */
  void closeOf(int table) {
    close(each -> each.table() == table);
  }

  void closeAll() {
    close(each -> true);
  }

  private void close(Predicate<SlotImage> which) {
    Set<SlotImage> chosen;
    synchronized (this) {
      chosen = new HashSet<>(open);
    }
    chosen.removeIf(which.negate());
    chosen.forEach(SlotImage::close);
  }

  synchronized void closed(SlotImage image) {
    open.remove(image);
  }

  public synchronized int count() {
    return open.size();
  }
}
