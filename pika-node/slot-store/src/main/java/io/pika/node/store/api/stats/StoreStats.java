package io.pika.node.store.api.stats;

import io.pika.node.log.LogStats;

/**
 * @param tables of which slots are in memory
 * @param slots in memory: those that were touched
 * @param tierBytes effects that are not in RocksDB yet, about
 * @param flushes how often the tier was written to RocksDB since the start
 * @param failedFlushes they are tried again
 * @param baseBytes RocksDB's files
 * @param memtableBytes RocksDB's memtables
 * @param blockCacheBytes in use
 * @param reads of the read tier
 * @param rangeBytes of heap, for neighbouring keys as RocksDB has them
 * @param rangesRead how often some of these were read since the start
 * @param filterBytes of heap, for filters that know which keys RocksDB does not have
 */
public record StoreStats(int tables, int slots, long tierBytes, long flushes,
    long failedFlushes, long baseBytes, long memtableBytes, long blockCacheBytes,
    RowCacheStats reads, long rangeBytes, long rangesRead, long filterBytes,
    LogStats log) {}
