package io.pika.node.compute.capacity;

import io.pika.node.store.api.stats.RemoteStats;

/**
 * Estimates how much page cache a table needs. A cache fills whatever it is given, so its size says nothing; only thrashing does. The
 * estimate then fades slowly, because forgetting it would shrink the cache and start the thrashing again.
 */
final class CacheDemand {
  private static final double THRASHING_PER_SECOND = 20;
  private static final double GROWTH = 1.25;
  private static final double HALF_LIFE_SECONDS = 3600;

  private RemoteStats last = RemoteStats.NONE;
  private double bytes;

  /** Returns the estimate in bytes, given the table's figures so many seconds after the previous call. */
  double next(RemoteStats stats, double seconds) {
    long replaced = Math.min(stats.misses() - last.misses(), stats.evictions() - last.evictions());
    last = stats;
    bytes *= Math.pow(0.5, seconds / HALF_LIFE_SECONDS);
    if (replaced >= THRASHING_PER_SECOND * seconds) {
      bytes = Math.max(bytes, Math.min(GROWTH * stats.cacheBytes(), (double) stats.capacityBytes()));
    }
    return bytes;
  }
}
