package io.pika.node.store.cache;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;

/**
 * Which {@link CachedRange}s and {@link SlotDecodedRows} of all slots may stay in memory: of all together so many bytes of the heap. The oldest makes room, unless
 * somebody has used it since it was last looked at, or {@link CacheShares} protects its table. Any thread.
 */
public final class RangeCache {
  /** Used entries that a single new one leaves where they are. Those that are far larger than it are always spared. */
  private static final int MOST_SPARED = 16;
  /** See {@link SlotRangeCache}: what a node spends on finding out, some tenths of a second, and what it keeps for later. */
  private static final int FIRST_CREDIT = 1 << 17;
  private static final int MOST_CREDIT = 1 << 20;

  private final long mostBytes;
  private final ArrayDeque<RangeCacheEntry> ranges = new ArrayDeque<>();
  private final CacheShares shares;
  private volatile long bytes;
  private int removed;
  private final LongAdder read = new LongAdder();
  private final AtomicInteger credit = new AtomicInteger(FIRST_CREDIT);

  /**
   * @param mostBytes of heap; zero: nothing is kept
   * @param isOpen by table id: whether its entries may still be used. Must not block
   */
  public RangeCache(long mostBytes, IntPredicate isOpen) {
    this.mostBytes = mostBytes;
    this.shares = new CacheShares(isOpen);
  }

  synchronized void add(int table, RangeCacheEntry range) {
    range.life = CacheShares.life(table, 0);
    ranges.add(range);
    bytes += range.bytes();
    shares.add(range.life, Math.toIntExact(range.bytes()));
    int spared = 0;
    while (bytes > mostBytes) {
      RangeCacheEntry oldest = ranges.remove();
      if (oldest.isEvicted()) {
        removed--;
      } else if ((spared < MOST_SPARED || oldest.bytes() > MOST_SPARED * range.bytes())
          && oldest.takeUsed()) {
        ranges.add(oldest);
        spared++;
      } else if (shares.keep(oldest.life, Math.toIntExact(oldest.bytes()))) {
        ranges.add(oldest);
      } else {
        evict(oldest);
      }
    }
  }

  private void evict(RangeCacheEntry range) {
    range.evict();
    bytes -= range.bytes();
    shares.remove(range.life, Math.toIntExact(range.bytes()));
  }

  /** Nobody uses it any more. */
  synchronized void remove(RangeCacheEntry range) {
    if (range.isEvicted()) {
      return;
    }
    evict(range);
    removed++;
    if (removed > ranges.size() / 2) {
      ranges.removeIf(RangeCacheEntry::isEvicted);
      removed = 0;
    }
  }

  /** One entry may take half of the cache. */
  boolean admits(RangeCacheEntry entry) {
    return entry.bytes() <= entryBytesMax();
  }

  long entryBytesMax() {
    return Math.min(mostBytes / 2, Integer.MAX_VALUE);
  }

  boolean isFull() { return bytes > mostBytes - mostBytes / 16; }

  /** Returns all of it, or nothing. */
  int borrow(int lot) {
    return credit.getAndUpdate(had -> had >= lot ? had - lot : had) >= lot ? lot : 0;
  }

  void saved(int lot) {
    if (credit.get() < MOST_CREDIT) {
      credit.addAndGet(lot);
    }
  }

  /** A range was read from RocksDB. */
  void countRead() {
    read.increment();
  }

  public long read() {
    return read.sum();
  }

  public synchronized long bytes() {
    return bytes;
  }
}
