package io.pika.node.store.cache;

import io.pika.node.store.api.stats.RowCacheStats;
import io.pika.node.store.memory.KeyHash;
import io.pika.node.store.memory.RawMemory;
import io.pika.node.store.memory.ReclamationGuard;
import io.pika.node.store.memtable.Memtable;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The read half of the memory tier: what RocksDB has, or has not, of keys that were read or flushed lately. Bounded in
 * bytes that are reserved, all of them outside of the heap; reserved only as it fills.
 *
 * <p>Cut into segments by the hash of a key, each with a short lock of its own, because slots and the flusher meet
 * here. What is kept when there is no room is decided by {@link RowCacheSegment}. Any thread; what a slot may believe of it is
 * the business of {@link SlotRowCache}.
 *
 * <p>Look-ups do not wait for such a lock. The flusher mostly has a low priority, and may be kept from the processor for tens of milliseconds while it
 * holds one: meanwhile they ask RocksDB for that segment's keys, as if these had been evicted; who looks ahead hears the same, and may leave that to another thread.
 *
 * <p>A part of the memory may be on loan ({@link #keepLent}).
 */
public final class RowCache implements AutoCloseable {
  /** RocksDB does not have the key; told from an empty value by identity. */
  public static final byte[] ABSENT = new byte[0];

  static final long NOWHERE = Long.MIN_VALUE;
  private static final long SEGMENT_BYTES = 2 << 20;
  private static final int MOST_SEGMENTS = 64;
  /** A loan grows by this part of the most at least: else it would follow each request up and down. */
  private static final int LEAST_GROWTH = 16;

  private final ReclamationGuard looseReads = new ReclamationGuard();
  private final RowCacheSegment[] segments;
  /** Set before any memory is freed: {@link #readAhead} has nothing else that would keep it from reading there. */
  private volatile boolean closed;
  private final long ownBytes;
  private final long mostLentBytes;
  private long lentBytes;
  private final AtomicLong lives = new AtomicLong();
  /** Written by {@code LookAhead} and {@link #readAhead}, so that no compiler leaves out what it reads. */
  private long seenAhead;

  /**
   * @param ownBytes the bound; if it is too small for anything, nothing is kept
   * @param mostLentBytes so much more may be lent to it; at first nothing is
   * @param isOpen by table id: whether its entries may still be used. Must not block
   */
  public RowCache(long ownBytes, long mostLentBytes, IntPredicate isOpen) {
    this.ownBytes = ownBytes;
    this.mostLentBytes = mostLentBytes;
    int parts = Math.clamp(Long.highestOneBit(2 * ownBytes / SEGMENT_BYTES), 1, MOST_SEGMENTS);
    segments = new RowCacheSegment[parts];
    Arrays.setAll(segments,
        _ -> new RowCacheSegment(looseReads, new CacheShares(isOpen), ownBytes / parts,
            (ownBytes + mostLentBytes) / parts));
  }

  /**
   * Returns when it takes no more than its own memory and this. One segment after the other evicts its oldest entries for that, and does not answer meanwhile.
   *
   * @param bytes what others can do without now; more than the most is the most
   */
  public synchronized void keepLent(long bytes) {
    long lent = Math.clamp(bytes, 0, mostLentBytes);
    if (lent >= lentBytes && lent <= lentBytes + mostLentBytes / LEAST_GROWTH) {
      return;
    }
    lentBytes = lent;
    for (RowCacheSegment segment : segments) {
      if (segment.lock()) {
        try {
          segment.bound((ownBytes + lent) / segments.length);
        } finally {
          segment.unlock();
        }
      }
    }
  }

  /** The part of the loan that is allocated. */
  public long borrowedBytes() {
    return Math.max(0, stats().reservedBytes() - ownBytes);
  }

  /** False: it has next to nothing. Hashes spread keys evenly, so one segment stands for all. */
  public boolean mayNeedLoan() {
    return segments[0].stats().usedBytes() * segments.length > ownBytes / 8;
  }

  /** Under a name of its own, so that it finds nothing that went in before. */
  long newLife(int table) {
    return CacheShares.life(table, lives.incrementAndGet());
  }

  /**
   * The value, or so many bytes of it at least, {@link #ABSENT}, or null: not known.
   *
   * @param arrays gives one for so many bytes, which are put at its beginning
   */
  byte @Nullable [] get(SlotRowCache slot, long hash, byte[] key, int most, IntFunction<byte[]> arrays) {
    RowCacheSegment segment = segment(hash);
    if (!segment.tryLock()) {
      return null;
    }
    try {
      return segment.get(slot, (int) (hash >>> 32), key, most, arrays);
    } finally {
      segment.unlock();
    }
  }

  /**
   * Looks where keys of some hashes may be, so that main memory is waited for once and not for each. What is read is not believed. Without a lock.
   *
   * @param whole of which of them the value is about to be read, and not only written over
   * @param nowhere gets the places of those of which nothing is there, or only the beginning of what is asked for
   * @return how many these are
   */
  public int readAhead(long[] hashes, int count, BitSet whole, int[] nowhere) {
    long[] addresses = new long[count];
    int missing = 0;
    long sum = 0;
    long reading = looseReads.begin();
    try {
      if (closed) {
        throw new IllegalStateException("the row cache is closed");
      }
      for (int i = 0; i < count; i++) {
        sum += segment(hashes[i]).firstEntry((int) (hashes[i] >>> 32));
      }
      for (int i = 0; i < count; i++) {
        addresses[i] = segment(hashes[i]).where((int) (hashes[i] >>> 32));
      }
      for (int i = 0; i < count; i++) {
        sum += addresses[i] > 0 ? RawMemory.getInt(addresses[i]) : 0;
      }
      for (int i = 0; i < count; i++) {
        long touched = addresses[i] > 0
            ? RowCacheSegment.touchRest(addresses[i], whole.get(i))
            : addresses[i];
        sum += touched;
        if (touched == NOWHERE) {
          nowhere[missing++] = i;
        }
      }
    } finally {
      looseReads.end(reading);
    }
    seenAhead = sum;
    return missing;
  }

  /**
   * What was read from RocksDB. It need not be kept: what is here of that key says the same, or is not believed.
   *
   * @param value null: RocksDB does not have it
   * @param read somebody has asked for the value, and not only written it
   */
  void offer(SlotRowCache.Moment moment, long hash, byte[] key, byte @Nullable [] value, boolean read) {
    offer(moment, hash, key, value, read, false);
  }

  /** The same before the command that asks for it: that one's look-up does not show that the key is asked for again. */
  public void offerAhead(SlotRowCache.Moment moment, long hash, byte[] key, byte @Nullable [] value,
      boolean read) {
    offer(moment, hash, key, value, read, true);
  }

  private void offer(SlotRowCache.Moment moment, long hash, byte[] key, byte @Nullable [] value, boolean read,
      boolean isAhead) {
    RowCacheSegment segment = segment(hash);
    if (segment.tryLock()) {
      try {
        segment.missed();
        segment.put(moment, (int) (hash >>> 32), key, value, read, isAhead);
      } finally {
        segment.unlock();
      }
    }
  }

  /**
   * What was written to RocksDB. Waits for the lock, for the value from before must go.
   *
   * @param value or {@link Memtable#DELETED}
   */
  void flushed(SlotRowCache.Moment moment, long hash, byte[] key, byte[] value) {
    RowCacheSegment segment = segment(hash);
    if (!segment.lock()) {
      throw new IllegalStateException("the row cache is closed");
    }
    try {
      if (value == Memtable.DELETED) {
        segment.remove(moment, (int) (hash >>> 32), key);
      } else {
        segment.put(moment, (int) (hash >>> 32), key, value, false, false);
      }
    } finally {
      segment.unlock();
    }
  }

  RowCacheSegment segment(long hash) {
    return segments[(int) hash & segments.length - 1];
  }

  static long hash(long life, byte[] key) {
    return hash(life, KeyHash.of(key));
  }

  /** @param hash of the key, see {@link KeyHash} */
  public static long hash(long life, long hash) {
    return KeyHash.mix(hash, life);
  }

  public RowCacheStats stats() {
    RowCacheStats sum = RowCacheStats.NONE;
    for (RowCacheSegment segment : segments) {
      sum = sum.plus(segment.stats());
    }
    return sum;
  }

  /** Nobody may use it any more. */
  @Override
  public synchronized void close() {
    closed = true;
    for (RowCacheSegment segment : segments) {
      segment.close();
    }
  }

  /** Keeps the compiler from removing the prefetching reads that produced the sum. */
  public void consumePrefetched(long sum) {
    seenAhead = sum;
  }
}
