package io.pika.node.store.cache;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Counts each table's bytes in a {@link RowCacheSegment} or a {@link RangeCache}, and protects a table that holds less than half as much as
 * the largest from eviction. Keeping an entry takes work, so that spends a credit which insertions earn. Guarded by the cache's lock.
 */
final class CacheShares {
  /** The bytes that may be copied for each inserted byte. */
  private static final int CREDIT_PER_BYTE = 16;
  /** An entry's life has the low bits of its table's id above a counter. */
  private static final int COUNTER_BITS = 40;

  private final IntPredicate isOpen;
  private final Map<Integer, Usage> tables = new HashMap<>();
  private Usage recent = new Usage(-1);
  /** After it has shrunk, the next insertion of a larger table replaces it. */
  private Usage largest = recent;
  private long totalBytes;
  private long creditBytes;

  private static final class Usage {
    final int table;
    long bytes;

    Usage(int table) {
      this.table = table;
    }
  }

  /** The predicate tells whether a table is in use. Others have only garbage. */
  CacheShares(IntPredicate isOpen) {
    this.isOpen = isOpen;
  }

  static long life(int table, long counter) {
    return (long) table << COUNTER_BITS | (counter & ((1L << COUNTER_BITS) - 1));
  }

  private Usage usage(long life) {
    int table = (int) (life >>> COUNTER_BITS);
    if (recent.table != table || recent.bytes == 0) {
      recent = tables.computeIfAbsent(table, Usage::new);
    }
    return recent;
  }

  void add(long life, int bytes) {
    Usage usage = usage(life);
    usage.bytes += bytes;
    largest = usage.bytes > largest.bytes ? usage : largest;
    totalBytes += bytes;
    creditBytes = Math.min(totalBytes, creditBytes + (long) CREDIT_PER_BYTE * bytes);
  }

  void remove(long life, int bytes) {
    Usage usage = usage(life);
    usage.bytes -= bytes;
    totalBytes -= bytes;
    if (usage.bytes == 0) {
      tables.remove(usage.table);
    }
  }

  boolean isProtected(long life) {
    int table = (int) (life >>> COUNTER_BITS);
    if (table == largest.table) {
      return false;
    }
    Usage usage = tables.get(table);
    return (usage == null ? 0 : 2 * usage.bytes) < largest.bytes && isOpen.test(table);
  }

  /** Whether an entry stays that would be evicted otherwise. */
  boolean keep(long life, int bytes) {
    boolean keeps = creditBytes >= bytes && isProtected(life);
    creditBytes -= keeps ? bytes : 0;
    return keeps;
  }

  long totalBytes() {
    return totalBytes;
  }
}
