package io.pika.node.store.remote;

import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cached pages of one table, bounded in bytes. Lookups take no lock; changes synchronize on the cache.
 *
 * <p>Eviction is CLOCK in two stages. A page first loses its long values. What remains still lists keys and proves absence, which is all
 * that an insert needs. Either kind of page may fill the cache, and keeps half of it when both compete.
 */
final class PageCache {
  private static final int MAX_VALUE_BYTES = 8 << 20;

  private final CacheBudget budget;
  private final List<ConcurrentSkipListMap<byte[], Page>> slots;
  /** The eviction queues, oldest first, with the slot of each page. */
  private final LinkedHashMap<Page, Integer> valuePages = new LinkedHashMap<>();
  private final LinkedHashMap<Page, Integer> keyPages = new LinkedHashMap<>();
  private long valuePageBytes;
  private long bytes;
  /** {@link #bytes} after the last change, for readers without the lock. */
  private volatile long publishedBytes;
  private long evictions;

  PageCache(int slotCount, CacheBudget budget) {
    this.budget = budget;
    this.slots = Stream.generate(() -> new ConcurrentSkipListMap<byte[], Page>(Layout.ORDER)).limit(slotCount)
        .toList();
  }

  @Nullable
  Page covering(int slot, byte[] key) {
    Map.Entry<byte[], Page> found = slots.get(slot).floorEntry(key);
    return found != null && Layout.ORDER.compare(key, found.getValue().to) < 0 ? found.getValue() : null;
  }

  /** The page that covers the keys immediately before this one. */
  @Nullable
  Page before(int slot, byte[] key) {
    Map.Entry<byte[], Page> found = slots.get(slot).lowerEntry(key);
    return found != null && Layout.ORDER.compare(key, found.getValue().to) <= 0 ? found.getValue() : null;
  }

  /** Replaces what is cached of the page's range. */
  synchronized void put(int slot, Page page) {
    replace(slot, page);
    trim();
  }

  /** Adds the parts of a page that are not cached. */
  synchronized void fill(int slot, Page page) {
    for (byte[] at = page.from; Layout.ORDER.compare(at, page.to) < 0;) {
      Page cached = covering(slot, at);
      if (cached == null) {
        byte[] next = slots.get(slot).higherKey(at);
        cached = page.slice(at, next == null || Layout.ORDER.compare(next, page.to) > 0 ? page.to : next);
        replace(slot, cached);
      }
      at = cached.to;
    }
    trim();
  }

  /** Evicts down to the table's limit, which falls as other tables fill their caches. */
  synchronized void trim() {
    long limitBytes = budget.limitBytes(this);
    while (bytes > limitBytes) {
      evictOne(limitBytes);
    }
    if (publishedBytes != bytes) {
      publishedBytes = bytes;
      budget.resized(this, bytes);
    }
  }

  private void replace(int slot, Page page) {
    List<Page> pieces = new ArrayList<>();
    Page left = before(slot, page.from);
    if (left != null) {
      pieces.add(Arrays.equals(left.to, page.from) ? left : left.slice(left.from, page.from));
    }
    page.split().forEach(piece -> append(pieces, piece));
    Page right = covering(slot, page.to);
    if (right != null) {
      append(pieces, Arrays.equals(right.from, page.to) ? right : right.slice(page.to, right.to));
    }
    Map<byte[], Page> index = slots.get(slot).subMap(pieces.getFirst().from, pieces.getLast().to);
    Set<Page> replaced = new HashSet<>(index.values());
    // From the end, and before anything is removed, so that concurrent lookups find no gap.
    for (Page piece : pieces.reversed()) {
      if (!replaced.remove(piece)) {
        index.put(piece.from, piece);
        enqueue(slot, piece);
      }
    }
    replaced.forEach(old -> remove(slot, old));
  }

  /** Joins small neighbours. Otherwise a queue would leave a growing trail of empty pages. */
  private static void append(List<Page> pieces, Page next) {
    boolean small = !pieces.isEmpty()
        && pieces.getLast().data.length + next.data.length <= Page.TARGET_BYTES / 4;
    pieces.add(small ? pieces.removeLast().join(next) : next);
  }

  private void enqueue(int slot, Page page) {
    bytes += page.heapBytes();
    if (page.isValueHeavy()) {
      valuePageBytes += page.heapBytes();
      valuePages.put(page, slot);
    } else {
      keyPages.put(page, slot);
    }
  }

  private void remove(int slot, Page page) {
    slots.get(slot).remove(page.from, page);
    bytes -= page.heapBytes();
    if (keyPages.remove(page) == null) {
      valuePages.remove(page);
      valuePageBytes -= page.heapBytes();
    }
  }

  private void evictOne(long limitBytes) {
    boolean ofValues = valuePageBytes > limitBytes / 2;
    LinkedHashMap<Page, Integer> queue = ofValues ? valuePages : keyPages;
    Map.Entry<Page, Integer> oldest = queue.firstEntry();
    for (int chances = queue.size(); chances > 0 && oldest.getKey().referenced; chances--) {
      oldest.getKey().referenced = false;
      queue.putLast(oldest.getKey(), oldest.getValue());
      oldest = queue.firstEntry();
    }
    Page victim = oldest.getKey();
    int slot = oldest.getValue();
    evictions++;
    if (ofValues && (victim.rows() > 1 || before(slot, victim.from) != null)) {
      replace(slot, victim.withoutLongValues());
    } else {
      remove(slot, victim);
    }
  }

  /** The hot pages with their slots, newest first within each queue. */
  synchronized List<Map.Entry<Page, Integer>> hotPages() {
    return Stream.of(valuePages, keyPages).flatMap(queue -> queue.reversed().entrySet().stream())
        .filter(entry -> entry.getKey().hot).map(Map.Entry::copyOf).toList();
  }

  /** Longer values are not cached. */
  int maxValueBytes() {
    return Math.clamp(capacityBytes() / 8, Page.SHORT_VALUE_BYTES, MAX_VALUE_BYTES);
  }

  synchronized int pages() {
    return valuePages.size() + keyPages.size();
  }

  long capacityBytes() {
    return budget.capacityBytes;
  }

  long bytes() {
    return publishedBytes;
  }

  synchronized long evictions() {
    return evictions;
  }
}
