package io.pika.node.store.memtable;

import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.Slabs;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * The addresses of {@link MemtableEntries} by the hashes of their keys: open addressing with linear probing, at most four fifths full. With
 * the hash beside the address, records of other keys are not looked at.
 *
 * <pre>| hash 32 | address 32 |</pre>
 */
public final class MemtableIndex {
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class,
      ByteOrder.nativeOrder());
  private static final int LEAST_PLACES = 16;
  private static final long FREE = 0;

  private final Slabs slabs;
  private Slabs.Block block;
  /** Of the block: a look-up waits for no further object. */
  private byte[] array;
  private int from;
  private int mask;
  private int size;

  MemtableIndex(Slabs slabs) {
    this.slabs = slabs;
    begin(LEAST_PLACES);
  }

  private void begin(int places) {
    block = slabs.take(places * Long.BYTES);
    array = block.array;
    from = block.from;
    mask = places - 1;
    Arrays.fill(array, from, from + block.length, (byte) FREE);
  }

  /** Nobody may look here any more. */
  void close() {
    array = Layout.NO_VALUE;
    slabs.give(block);
  }

  int size() {
    return size;
  }

  long bytes() {
    return block.length;
  }

  /** Reads where a search for the hash begins; see {@code LookAhead}. */
  public long touch(int hash) {
    return entry(hash & mask);
  }

  /** The first place that has the hash or is free. @param start the hash itself, or one more than what this has said before */
  public int search(int hash, int start) {
    int place = start & mask;
    while (hashOf(entry(place)) != hash && entry(place) != FREE) {
      place = place + 1 & mask;
    }
    return place;
  }

  /** Whether there is such a place, and it has the hash. */
  boolean has(int place, int hash) {
    return place >= 0 && place < places() && hashOf(entry(place)) == hash && entry(place) != FREE;
  }

  /** {@link MemtableEntries#NONE}: the place is free. */
  public int address(int place) {
    return (int) entry(place);
  }

  /** At the free place that a search has ended at. Others may move. */
  void add(int place, int hash, int address) {
    set(place, entry(hash, address));
    if (++size * 5L > places() * 4L) {
      resize(2 * places());
    }
  }

  void replace(int place, int address) {
    set(place, entry(hashOf(entry(place)), address));
  }

  void replaceAll(IntUnaryOperator address) {
    for (int place = 0; place < places(); place++) {
      if (entry(place) != FREE) {
        replace(place, address.applyAsInt(address(place)));
      }
    }
  }

  /** Those behind it that would not be found any more move up. */
  void remove(int place) {
    int hole = place;
    for (int next = place + 1 & mask; entry(next) != FREE; next = next + 1 & mask) {
      if ((next - hashOf(entry(next)) & mask) >= (next - hole & mask)) {
        set(hole, entry(next));
        hole = next;
      }
    }
    set(hole, FREE);
    // Who goes through all places must not pay for entries of long ago.
    if (--size < places() / 8 && places() > LEAST_PLACES) {
      resize(places() / 2);
    }
  }

  /** Ascending: as they lie in memory. */
  int[] addresses() {
    int[] all = new int[size];
    int count = 0;
    for (int place = 0; place < places(); place++) {
      if (entry(place) != FREE) {
        all[count++] = address(place);
      }
    }
    Arrays.sort(all);
    return all;
  }

  private void resize(int places) {
    Slabs.Block old = block;
    begin(places);
    for (int at = old.from; at < old.from + old.length; at += Long.BYTES) {
      long entry = (long) LONG.get(old.array, at);
      if (entry != FREE) {
        int place = hashOf(entry) & mask;
        while (entry(place) != FREE) {
          place = place + 1 & mask;
        }
        set(place, entry);
      }
    }
    slabs.give(old);
  }

  private int places() {
    return mask + 1;
  }

  private long entry(int place) {
    return (long) LONG.get(array, from + place * Long.BYTES);
  }

  private void set(int place, long entry) {
    LONG.set(array, from + place * Long.BYTES, entry);
  }

  private static long entry(int hash, int address) {
    return (long) hash << Integer.SIZE | Integer.toUnsignedLong(address);
  }

  private static int hashOf(long entry) {
    return (int) (entry >>> Integer.SIZE);
  }
}
