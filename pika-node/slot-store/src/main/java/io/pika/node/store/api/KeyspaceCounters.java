package io.pika.node.store.api;

/** The keyspace counters that INFO reports, for one slot or summed over several. */
public record KeyspaceCounters(long hits, long misses, long expiredKeys, long evictedKeys) {}
