package io.pika.node.store.api.stats;

/**
 * A compute node's page cache, and its requests to storage servers.
 *
 * @param pinLagBytes from the oldest WAL offset that is still read to the committed end
 */
public record RemoteStats(long cacheBytes, long capacityBytes, long hits, long misses, long evictions,
    long fetches, long fetchedBytes,
    long fetchNanos, long fetchErrors, long pinLagBytes) {
  public static final RemoteStats NONE = new RemoteStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  /** The figures of two tables that share the cache. */
  public RemoteStats plus(RemoteStats other) {
    return new RemoteStats(cacheBytes + other.cacheBytes, Math.max(capacityBytes, other.capacityBytes),
        hits + other.hits,
        misses + other.misses, evictions + other.evictions, fetches + other.fetches,
        fetchedBytes + other.fetchedBytes,
        fetchNanos + other.fetchNanos, fetchErrors + other.fetchErrors,
        Math.max(pinLagBytes, other.pinLagBytes));
  }

  /** What remains of a table after it is detached. */
  public RemoteStats counters() {
    return new RemoteStats(0, 0, hits, misses, evictions, fetches, fetchedBytes, fetchNanos, fetchErrors, 0);
  }
}
