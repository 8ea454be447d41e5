package io.pika.node.store.cache;

/** What {@link RangeCache} accounts for and evicts. Any thread may call these methods. */
abstract class RangeCacheEntry {
  /** Names its table to {@link CacheShares}. Guarded by the cache's lock. */
  long life;
  private boolean used;

  /** The heap that is charged for it. Never changes. */
  abstract long bytes();

  abstract void evict();

  abstract boolean isEvicted();

  final void markUsed() {
    used = true;
  }

  /** Whether it has been read since the last call. A concurrent read may be missed. */
  final boolean takeUsed() {
    boolean was = used;
    used = false;
    return was;
  }
}
