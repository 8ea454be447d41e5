package io.pika.node.store.cache;

import io.pika.node.store.api.Elements.DecodedRows;
import io.pika.node.store.format.Layout;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@link DecodedRows} of one slot's collections, within the budget of the {@link RangeCache}. Unlike the other caches, they
 * include the write buffer, so every change to the slot and every rollback must be reported here. Requires the slot's lock.
 */
public final class SlotDecodedRows {
  private static final int OVERHEAD_BYTES = 160;
  private static final int MIN_SWEEP_SIZE = 16;

  private final RangeCache cache;
  private final int table;
  private @Nullable Map<Long, Holder> holders;
  private int sweepAt = MIN_SWEEP_SIZE;

  /** A reservation in the cache. It outlives its contents, so that most commands do not take the cache's lock. */
  private static final class Holder extends RangeCacheEntry {
    private final long reservedBytes;

    private volatile boolean evicted;
    private volatile @Nullable DecodedRows rows;

    Holder(long reservedBytes) {
      this.reservedBytes = reservedBytes;

    }

    @Override
    long bytes() {
      return reservedBytes;
    }

    @Override
    void evict() {
      evicted = true;
      rows = null;
    }

    @Override
    boolean isEvicted() { return evicted; }

    void changed(byte prefix) {
      DecodedRows kept = rows;
      if (kept != null && kept.dependsOn(prefix)) {
        rows = null;
      }
    }

    /** Returns false if the rows need another reservation. */
    boolean offer(DecodedRows offered, long bytes) {
      if (bytes > reservedBytes || bytes < reservedBytes / 4) {
        return false;
      }
      rows = offered;
      markUsed();
      return !evicted;
    }
  }

  SlotDecodedRows(RangeCache cache, int table) {
    this.table = table;
    this.cache = cache;
  }

  /** Removes and returns what is kept for a collection. */
  public @Nullable DecodedRows take(long collection) {
    Holder holder = holders == null ? null : holders.get(collection);
    if (holder == null) {
      return null;
    }
    DecodedRows rows = holder.rows;
    holder.rows = null;
    return rows;
  }

  /** A reservation is a quarter larger than its contents. */
  public long bytesMax() {
    return cache.entryBytesMax() / 5 * 4;
  }

  public void keep(long collection, DecodedRows rows) {
    if (holders == null) {
      holders = new HashMap<>();
    }
    long bytes = OVERHEAD_BYTES + rows.bytes();
    Holder holder = holders.get(collection);
    if (holder != null && holder.offer(rows, bytes)) {
      return;
    }
    remove(collection);
    if (holders.size() >= sweepAt) {
      holders.values().removeIf(Holder::isEvicted);
      sweepAt = Math.max(MIN_SWEEP_SIZE, 2 * holders.size());
    }
    Holder added = new Holder(bytes + bytes / 4);
    if (cache.admits(added) && added.offer(rows, bytes)) {
      holders.put(collection, added);
      cache.add(table, added);
    }
  }

  /** A slot-relative key was written or deleted, or such a change was undone. A hot path. */
  public void changed(byte[] key) {
    if (holders != null && Layout.isNamedElement(key)) {
      Holder holder = holders.get(Layout.collectionOfElement(key));
      if (holder != null) {
        holder.changed(Layout.namePrefix(key));
      }
    }
  }

  /** A range was deleted, or its deletion was undone. */
  public void changed(byte[] from, byte[] to) {
    if (holders == null) {
      return;
    }
    if (Layout.isWithinCollection(from, to)) {
      remove(Layout.collectionOfElement(from));
    } else {
      holders.values().forEach(this::release);
      holders = null;
    }
  }

  private void remove(long collection) {
    Holder holder = holders == null ? null : holders.remove(collection);
    if (holder != null) {
      release(holder);
    }
  }

  private void release(Holder holder) {
    cache.remove(holder);
    holder.rows = null;
  }
}
