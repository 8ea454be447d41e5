package io.pika.node.store.cache;

import io.pika.node.store.memory.RawMemory;
import io.pika.node.store.memory.ReclamationGuard;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.nio.LongBuffer;

/**
 * Where a segment's entries lie, by hash: open addressing with linear probing, one long to an entry. Zero is free.
 * In native memory. Its segment gives it more when it is full.
 *
 * <pre>
 * | hash 32 | address / 8 + 1, 32 |
 * </pre>
 */
final class RowCacheIndex implements AutoCloseable {
  /** What a buffer can hold. */
  static final int MOST_CAPACITY = Integer.MAX_VALUE / Long.BYTES - 1;
  static final long NONE = -1;

  private final ReclamationGuard looseReads;
  private Arena arena;
  /** Replaced before what it was is freed. */
  private volatile MemorySegment table;
  /** The same memory. */
  private LongBuffer entries;
  private int capacity;
  private int count;

  @SuppressWarnings("MustBeClosedChecker") // The arena outlives this call.
  RowCacheIndex(ReclamationGuard looseReads, int capacity) {
    this.looseReads = looseReads;
    this.capacity = capacity;
    this.arena = Arena.ofShared();
    allocate();
  }

  private void allocate() {
    table = arena.allocate((long) capacity * Long.BYTES, Long.BYTES);
    entries = table.asByteBuffer().order(ByteOrder.nativeOrder()).asLongBuffer();
  }

  private long entry(int place) {
    return entries.get(place);
  }

  private void set(int place, long entry) {
    entries.put(place, entry);
  }

  int count() {
    return count;
  }

  int capacity() {
    return capacity;
  }

  long bytes() {
    return (long) capacity * Long.BYTES;
  }

  /** Four fifths are in use: beyond, probes get long. */
  private static boolean isFull(int count, int capacity) {
    return count >= capacity - capacity / 5 - 1;
  }

  boolean isFull() { return isFull(count, capacity); }

  /** Whether all that it has would fit into that capacity. */
  boolean hasRoomAt(int smaller) {
    return count == 0 || !isFull(count - 1, smaller);
  }

  /** The place where the probe for a hash begins. */
  int first(int hash) {
    return (int) (Integer.toUnsignedLong(hash) * capacity >>> 32);
  }

  int next(int place) {
    return place + 1 == capacity ? 0 : place + 1;
  }

  boolean isFree(int place) {
    return entry(place) == 0;
  }

  boolean hasHash(int place, int hash) {
    return (int) (entry(place) >>> 32) == hash;
  }

  long address(int place) {
    return address(entry(place));
  }

  private static long address(long entry) {
    return ((entry & 0xffffffffL) - 1) << 3;
  }

  /**
   * The entry where the probe for a hash begins; 0: none. For {@code LookAhead}: any thread, within {@link ReclamationGuard}.
   */
  long firstEntry(int hash) {
    MemorySegment now = table;
    return RawMemory.getLong(now.address() + first(hash, now) * Long.BYTES);
  }

  private static long first(int hash, MemorySegment table) {
    return Integer.toUnsignedLong(hash) * (table.byteSize() >>> 3) >>> 32;
  }

  /**
   * The same of an address that has the hash, or had it a moment ago; {@link #NONE}: there is none. The probe is followed to its end:
  * a key of which nobody says that it is missing is read from the disk by a thread that others wait for.
   */
  long likelyAddress(int hash) {
    MemorySegment now = table;
    long places = now.byteSize() / Long.BYTES;
    long place = first(hash, now);
    for (long left = places; left > 0; left--) {
      long entry = RawMemory.getLong(now.address() + place * Long.BYTES);
      if (entry == 0) {
        return NONE;
      }
      if ((int) (entry >>> 32) == hash) {
        return address(entry);
      }
      place = place + 1 == places ? 0 : place + 1;
    }
    return NONE;
  }

  /** There is room: see {@link #isFull}. */
  void add(int hash, long address) {
    insert(encode(hash, address));
    count++;
  }

  private static long encode(int hash, long address) {
    return (long) hash << 32 | (address >>> 3) + 1;
  }

  /** @param places at which it {@link #hasRoomAt has room} */
  @SuppressWarnings("MustBeClosedChecker") // The arena outlives this call.
  void resize(int places) {
    Arena arenaBefore = arena;
    LongBuffer before = entries;
    int capacityBefore = capacity;
    capacity = places;
    arena = Arena.ofShared();
    allocate();
    for (int i = 0; i < capacityBefore; i++) {
      long entry = before.get(i);
      if (entry != 0) {
        insert(entry);
      }
    }
    looseReads.free(arenaBefore);
  }

  private void insert(long entry) {
    int place = first((int) (entry >>> 32));
    while (!isFree(place)) {
      place = next(place);
    }
    set(place, entry);
  }

  void move(int hash, long from, long to) {
    set(place(hash, from), encode(hash, to));
  }

  /** Pulls those behind it forward, so that no probe ends too early. */
  void remove(int hash, long address) {
    int free = place(hash, address);
    count--;
    for (int place = next(free); !isFree(place); place = next(place)) {
      int home = first((int) (entry(place) >>> 32));
      boolean stays = free <= place ? free < home && home <= place : free < home || home <= place;
      if (!stays) {
        set(free, entry(place));
        free = place;
      }
    }
    set(free, 0);
  }

  private int place(int hash, long address) {
    long wanted = encode(hash, address);
    int place = first(hash);
    while (entry(place) != wanted) {
      if (isFree(place)) {
        throw new IllegalStateException("an entry is not in the index");
      }
      place = next(place);
    }
    return place;
  }

  @Override
  public void close() {
    looseReads.free(arena);
  }
}
