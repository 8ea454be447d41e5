package io.pika.node.store.api;

/**
 * A compute node's page cache, and its requests to storage servers.
 *
 * @param pinLagBytes from the oldest WAL offset that is still read to the committed end
 */
public record RemoteStats(long cacheBytes, long capacityBytes, long hits, long misses, long evictions,
    long fetches, long fetchedBytes,
    long fetchNanos, long fetchErrors, long pinLagBytes) {
  public static final RemoteStats NONE = new RemoteStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
}
