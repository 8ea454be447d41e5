package io.pika.node.store.remote;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Divides the page cache between the attached tables. Each is entitled to an equal part, and may borrow what is unused. Thread-safe. */
public final class CacheBudget {
  final long capacityBytes;
  private final List<PageCache> caches = new CopyOnWriteArrayList<>();

  CacheBudget(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  void add(PageCache cache) {
    caches.add(cache);
  }

  void remove(PageCache cache) {
    caches.remove(cache);
  }

  /** Takes no lock, so the caller may hold that of its cache. */
  long limitBytes(PageCache own) {
    long unusedBytes = capacityBytes;
    int tables = 1;
    for (PageCache other : caches) {
      if (!other.equals(own)) {
        unusedBytes -= other.bytes();
        tables++;
      }
    }
    return Math.max(capacityBytes / tables, unusedBytes);
  }
}
