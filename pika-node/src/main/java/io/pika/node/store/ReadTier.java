package io.pika.node.store;

import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The read half of the memory tier: what RocksDB has, or has not, of keys that were read or flushed lately. Bounded in
 * bytes that are reserved, all of them outside of the heap; reserved only as it fills.
 *
 * <p>Cut into segments by the hash of a key, each with a short lock of its own, because slots and the flusher meet
 * here. What is kept when there is no room is decided by {@link ReadSegment}. Any thread; what a slot may believe of it is
 * the business of {@link SlotReads}.
 *
 * <p>Look-ups do not wait for such a lock. The flusher mostly has a low priority, and may be kept from the processor for tens of milliseconds while it
 * holds one: meanwhile they ask RocksDB for that segment's keys, as if these had been evicted.
 *
 * <p>A part of the memory may be on loan ({@link #keepLent}). A segment that has to give its share back goes with all that it has, and a
 * smaller one takes its place.
 */
final class ReadTier implements AutoCloseable {
  /** RocksDB does not have the key; told from an empty value by identity. */
  static final byte[] ABSENT = new byte[0];

  static final long NOWHERE = Long.MIN_VALUE;
  private static final long SEGMENT_BYTES = 2 << 20;
  private static final int MOST_SEGMENTS = 64;

  private final LooseReads looseReads = new LooseReads();
  /** Replaced as a whole, by {@link #keepLent} only. */
  private volatile ReadSegment[] segments;
  /** Set before any memory is freed: {@link #readAhead} has nothing else that would keep it from reading there. */
  private volatile boolean closed;
  private final long ownBytes;
  private final long lentBytes;
  private ReadTierStats ended = ReadTierStats.NONE;
  private final AtomicLong lives = new AtomicLong();
  /** Written by {@link LookAhead} and {@link #readAhead}, so that no compiler leaves out what it reads. */
  long seenAhead;

  /**
   * @param ownBytes the bound; if it is too small for anything, nothing is kept
   * @param lentBytes so much more, until its owner wants it back
   */
  ReadTier(long ownBytes, long lentBytes) {
    this.ownBytes = ownBytes;
    this.lentBytes = lentBytes;
    long parts = Math.clamp(Long.highestOneBit(Math.max(1, (ownBytes + lentBytes) / SEGMENT_BYTES)), 1,
        MOST_SEGMENTS);
    segments = new ReadSegment[(int) parts];
    Arrays.setAll(segments, i -> new ReadSegment(looseReads, (ownBytes + lentBytes) / parts));
  }

  /**
   * Gives memory that was lent back at once, and takes it again little by little, for what a segment has is lost both times.
   *
   * @param bytes what its owner can do without now; more than was ever lent is as much as was lent
   */
  synchronized void keepLent(long bytes) {
    int parts = segments.length;
    long small = ownBytes / parts;
    long large = (ownBytes + lentBytes) / parts;
    // The last one is the first to get small and the last to grow.
    if (small == large || bytes >= lentBytes && segments[parts - 1].boundBytes() == large) {
      return;
    }
    long mayBeLarge = parts * Math.clamp(bytes, 0, lentBytes) / lentBytes;
    boolean grown = false;
    for (int i = 0; i < parts; i++) {
      boolean isLarge = segments[i].boundBytes() == large;
      if (i >= mayBeLarge && isLarge) {
        replace(i, new ReadSegment(looseReads, small));
      } else if (i < mayBeLarge && !isLarge && !grown) {
        replace(i, new ReadSegment(looseReads, large));
        grown = true;
      }
    }
  }

  /** False: it has next to nothing. Hashes spread keys evenly, so one segment stands for all. */
  boolean mayNeedLoan() {
    ReadSegment[] now = segments;
    return now[0].stats().usedBytes() * now.length > ownBytes / 8;
  }

  /** Those who still have the one before find it closed. */
  private void replace(int place, ReadSegment next) {
    ReadSegment[] changed = segments.clone();
    ReadSegment before = changed[place];
    changed[place] = next;
    segments = changed;
    before.close();
    ended = ended.plus(before.stats());
  }

  /** Under a name of its own, so that it finds nothing that went in before. */
  long newLife() {
    return lives.incrementAndGet();
  }

  /** The value, or so many bytes of it at least, {@link #ABSENT}, or null: not known. */
  byte @Nullable [] get(SlotReads slot, long hash, byte[] key, int most) {
    ReadSegment segment = segment(hash);
    if (!segment.tryLock()) {
      return null;
    }
    try {
      return segment.get(slot, (int) (hash >>> 32), key, most);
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
  int readAhead(long[] hashes, int count, BitSet whole, int[] nowhere) {
    long[] addresses = new long[count];
    int missing = 0;
    long sum = 0;
    long reading = looseReads.begin();
    try {
      if (closed) {
        throw new IllegalStateException("the read tier is closed");
      }
      ReadSegment[] now = segments;
      for (int i = 0; i < count; i++) {
        sum += now[(int) hashes[i] & now.length - 1].firstEntry((int) (hashes[i] >>> 32));
      }
      for (int i = 0; i < count; i++) {
        addresses[i] = now[(int) hashes[i] & now.length - 1].where((int) (hashes[i] >>> 32));
      }
      for (int i = 0; i < count; i++) {
        sum += addresses[i] > 0 ? RawMemory.getInt(addresses[i]) : 0;
      }
      for (int i = 0; i < count; i++) {
        long touched = addresses[i] > 0 ? ReadSegment.touchRest(addresses[i], whole.get(i)) : addresses[i];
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
  void offer(SlotReads.Moment moment, long hash, byte[] key, byte @Nullable [] value, boolean read) {
    offer(moment, hash, key, value, read, false);
  }

  /** The same before the command that asks for it: that one's look-up does not show that the key is asked for again. */
  void offerAhead(SlotReads.Moment moment, long hash, byte[] key, byte @Nullable [] value, boolean read) {
    offer(moment, hash, key, value, read, true);
  }

  private void offer(SlotReads.Moment moment, long hash, byte[] key, byte @Nullable [] value, boolean read,
      boolean isAhead) {
    ReadSegment segment = segment(hash);
    if (segment.tryLock()) {
      try {
        segment.put(moment, (int) (hash >>> 32), key, value, read, isAhead);
      } finally {
        segment.unlock();
      }
    }
  }

  /**
   * What was written to RocksDB. Waits for the lock, for the value from before must go.
   *
   * @param value or {@link Layer#DELETED}
   */
  void flushed(SlotReads.Moment moment, long hash, byte[] key, byte[] value) {
    ReadSegment segment = segment(hash);
    while (!segment.lock()) {
      segment = after(segment, hash);
    }
    try {
      if (value == Layer.DELETED) {
        segment.remove(moment, (int) (hash >>> 32), key);
      } else {
        segment.put(moment, (int) (hash >>> 32), key, value, false, false);
      }
    } finally {
      segment.unlock();
    }
  }

  /** What has taken the place of a closed segment. */
  private ReadSegment after(ReadSegment closed, long hash) {
    ReadSegment next = segment(hash);
    if (next == closed) {
      throw new IllegalStateException("the read tier is closed");
    }
    return next;
  }

  ReadSegment segment(long hash) {
    ReadSegment[] now = segments;
    return now[(int) hash & now.length - 1];
  }

  static long hash(long life, byte[] key) {
    return hash(life, KeyHash.of(key));
  }

  /** @param hash of the key, see {@link KeyHash} */
  static long hash(long life, long hash) {
    return KeyHash.mix(hash, life);
  }

  synchronized ReadTierStats stats() {
    ReadTierStats sum = ended;
    for (ReadSegment segment : segments) {
      sum = sum.plus(segment.stats());
    }
    return sum;
  }

  /** Nobody may use it any more. */
  @Override
  public synchronized void close() {
    closed = true;
    for (ReadSegment segment : segments) {
      segment.close();
    }
  }
}
