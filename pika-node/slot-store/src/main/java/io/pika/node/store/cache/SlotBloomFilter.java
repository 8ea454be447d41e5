package io.pika.node.store.cache;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Which keys RocksDB may have of one slot, as a Bloom filter: who adds what is new need not look there. It knows of all that has
 * gone there since the slot was empty. Of a slot that was not empty when it came into memory it knows nothing, and says so of every key.
 *
 * <p>A key takes 16 bits, four of which are set, all in one word; of keys that are not there each full part says of about one in 200 that it is. A full part stays
 * as it is, and another one that is larger takes the next keys.
 *
 * <p>{@link #mayHave} is asked under the slot's lock, while the flusher adds keys: of these a layer still says more, and nobody asks here.
 */
public final class SlotBloomFilter {
  private static final int KEYS_PER_WORD = 4;
  private static final int LEAST_WORDS = 1 << 6;
  /** 256 KB: larger arrays are a matter of their own for the collector. */
  private static final int PAGE_SHIFT = 15;
  private static final int PAGE_WORDS = 1 << PAGE_SHIFT;
  /** A part without a successor is filled up to this, where it still rules out four of five absent keys. */
  private static final int MAX_KEYS_PER_WORD = 16;
  private static final int MOST_PARTS = 16;
  /** Of words, from one part to the next. Beyond one page, parts double. */
  private static final int GROWTH = 4;
  /** Of a slot of which nothing is known. */
  private static final long[][][] UNKNOWN = {};

  /** What the filters of all slots may take together. Any thread. */
  public static final class Room {
    private final long mostBytes;
    private final AtomicLong taken = new AtomicLong();

    public Room(long mostBytes) {
      this.mostBytes = mostBytes;
    }

    private boolean take(long bytes) {
      return taken.getAndUpdate(now -> now + bytes > mostBytes ? now : now + bytes) + bytes <= mostBytes;
    }

    private void giveBack(long bytes) {
      taken.addAndGet(-bytes);
    }

    public long takenBytes() {
      return taken.get();
    }
  }

  private final Room room;
  /** Replaced as a whole. Each part is an array of pages. The newest is the last. */
  private volatile long[][][] parts = UNKNOWN;
  /** Keys that the newest has. */
  private long keys;

  private SlotBloomFilter(Room room) {
    this.room = room;
  }

  public static SlotBloomFilter ofEmptySlot(Room room) {
    SlotBloomFilter none = new SlotBloomFilter(room);
    none.clear();
    return none;
  }

  public static SlotBloomFilter unknown(Room room) {
    return new SlotBloomFilter(room);
  }

  /** False: it says of every key that RocksDB may have it. */
  boolean isKnown() { return parts.length > 0; }

  /** False: RocksDB does not have it. */
  boolean mayHave(long hash) {
    long[][][] now = parts;
    return now.length == 0 || isIn(now, hash);
  }

  private static boolean isIn(long[][][] parts, long hash) {
    long bits = bits(hash);
    for (long[][] part : parts) {
      long[] page = page(part, hash);
      if ((page[word(page, hash)] & bits) == bits) {
        return true;
      }
    }
    return false;
  }

  private static long[] page(long[][] part, long hash) {
    return part[(int) hash >>> PAGE_SHIFT & part.length - 1];
  }

  private static int words(long[][] part) {
    return part.length * part[0].length;
  }

  private static int word(long[] part, long hash) {
    return (int) hash & part.length - 1;
  }

  /** A shift takes the lowest six bits of its distance. */
  private static long bits(long hash) {
    return 1L << (hash >>> 32) | 1L << (hash >>> 38) | 1L << (hash >>> 44) | 1L << (hash >>> 50);
  }

  /** RocksDB has got them. */
  synchronized void add(long[] hashes, int count) {
    for (int i = 0; i < count && parts.length > 0; i++) {
      if (!isIn(parts, hashes[i])) {
        long[][] newest = parts[parts.length - 1];
        long[] page = page(newest, hashes[i]);
        page[word(page, hashes[i])] |= bits(hashes[i]);
        keys++;
        int words = words(newest);
        if (keys == (long) KEYS_PER_WORD * words) {
          grow(words < PAGE_WORDS ? Math.min(GROWTH * words, PAGE_WORDS) : 2 * words);
        } else if (keys == (long) MAX_KEYS_PER_WORD * words) {
          forget();
        }
      }
    }
  }

  private void grow(int words) {
    long bytes = (long) Long.BYTES * words;
    boolean starvesOthers = words > PAGE_WORDS && bytes > (room.mostBytes - room.takenBytes()) / 2;
    if (parts.length == MOST_PARTS || starvesOthers || !room.take(bytes)) {
      return;
    }
    long[][][] more = Arrays.copyOf(parts, parts.length + 1);
    more[parts.length] = new long[Math.ceilDiv(words, PAGE_WORDS)][Math.min(words, PAGE_WORDS)];
    parts = more;
    keys = 0;
  }

  /** RocksDB has nothing of the slot any more. */
  synchronized void clear() {
    forget();
    grow(LEAST_WORDS);
  }

  /** Nothing is known from now on. */
  synchronized void forget() {
    long words = 0;
    for (long[][] part : parts) {
      words += words(part);
    }
    parts = UNKNOWN;
    room.giveBack(Long.BYTES * words);
  }
}
