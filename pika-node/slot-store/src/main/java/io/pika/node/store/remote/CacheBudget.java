package io.pika.node.store.remote;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Divides the page cache between the attached tables. Each is entitled to an equal part, and may borrow what is unused. Thread-safe. */
public final class CacheBudget {
  final long capacityBytes;
  /** The size of each cache, as it last reported it. */
  private final Map<PageCache, Long> sizes = new ConcurrentHashMap<>();
  private final Map<PageCache, Long> caps = new ConcurrentHashMap<>();
  private final AtomicLong usedBytes = new AtomicLong();

  CacheBudget(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  void add(PageCache cache) {
    sizes.put(cache, 0L);
  }

  synchronized void remove(PageCache cache) {
    usedBytes.addAndGet(-Objects.requireNonNullElse(sizes.remove(cache), 0L));
    caps.remove(cache);
  }

  /** The cache gets no more than this, even if space is unused. */
  synchronized void cap(PageCache cache, long bytes) {
    if (sizes.containsKey(cache)) {
      caps.put(cache, bytes);
    }
  }

  void resized(PageCache cache, long bytes) {
    Long before = sizes.replace(cache, bytes);
    if (before != null) {
      usedBytes.addAndGet(bytes - before);
    }
  }

  /** Takes no lock, so the caller may hold that of its cache. */
  long limitBytes(PageCache own) {
    long unusedBytes = capacityBytes - usedBytes.get() + sizes.getOrDefault(own, 0L);
    return Math.min(Math.max(capacityBytes / Math.max(1, sizes.size()), unusedBytes),
        caps.getOrDefault(own, Long.MAX_VALUE));
  }
}
