package io.pika.node.store.remote;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Divides the page cache between the attached tables. Each is entitled to an equal part, and may borrow what is unused. Thread-safe. */
public final class CacheBudget {
  final long capacityBytes;
  private final List<PageCache> caches = new CopyOnWriteArrayList<>();
  private final Map<PageCache, Long> caps = new ConcurrentHashMap<>();

  CacheBudget(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  void add(PageCache cache) {
    caches.add(cache);
  }

  synchronized void remove(PageCache cache) {
    caches.remove(cache);
    caps.remove(cache);
  }

  /** The cache gets no more than this, even if space is unused. */
  synchronized void cap(PageCache cache, long bytes) {
    if (caches.contains(cache)) {
      caps.put(cache, bytes);
    }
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
    return Math.min(Math.max(capacityBytes / tables, unusedBytes), caps.getOrDefault(own, Long.MAX_VALUE));
  }
}
