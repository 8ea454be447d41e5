package io.pika.node.store.remote;

import io.pika.node.store.format.Layout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Merges one flush into the cached pages of a slot, and drops the changes that no page covers. Fastest in key order. One thread. */
final class SlotPatch {
  /** A fuller cache leaves new long strings to the row cache. Otherwise scattered inserts make each flush copy all of them again. */
  private static final long MAX_BYTES_WITH_NEW_STRINGS = 16 << 20;
  private static final int MAX_PENDING_BYTES = 8 * Page.TARGET_BYTES;

  private final PageCache cache;
  private final int slot;
  private final long version;
  private @Nullable Page source;
  private final PageBuilder merged = new PageBuilder(0);
  private int nextRow;
  private byte[] lastKey = Layout.NO_VALUE;

  SlotPatch(PageCache cache, int slot, long version) {
    this.cache = cache;
    this.slot = slot;
    this.version = version;
  }

  void deleteRange(byte[] from, byte[] to) {
    finishPage();
    if (Layout.ORDER.compare(from, to) < 0) {
      cache.put(slot, Page.empty(from, to, version));
    }
  }

  /** A null value deletes the key. */
  void set(byte[] key, byte @Nullable [] value) {
    Page page = source;
    if (page == null || !page.covers(key) || Layout.ORDER.compare(key, lastKey) <= 0
        || merged.bytes() > MAX_PENDING_BYTES) {
      finishPage();
      page = cache.covering(slot, key);
      if (page == null) {
        return;
      }
      source = page;
      merged.clear();
      nextRow = 0;
    }
    int found = page.search(key);
    int row = found < 0 ? -found - 1 : found;
    merged.copy(page, nextRow, row);
    nextRow = found < 0 ? row : row + 1;
    lastKey = key;
    if (value != null) {
      boolean whole = value.length <= Page.SHORT_VALUE_BYTES || (value.length <= cache.maxValueBytes()
          && (cache.bytes() < MAX_BYTES_WITH_NEW_STRINGS || key[0] != Layout.META
              || (found >= 0 && page.hasValue(row, Integer.MAX_VALUE))));
      merged.add(key, whole ? value : Arrays.copyOf(value, Layout.HEAD_BYTES), value.length);
    }
  }

  void finishPage() {
    Page page = source;
    if (page != null) {
      source = null;
      merged.copy(page, nextRow, page.rows());
      cache.put(slot, merged.build(page.from, page.to, version));
    }
  }
}
