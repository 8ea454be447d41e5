package io.pika.node.store;

import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * The addresses of {@link LayerEntries} by the hashes of their keys: open addressing with linear probing, at most four fifths full. With
 * the hash beside the address, records of other keys are not looked at.
 *
 * <pre>| hash 32 | address 32 |</pre>
 */
final class LayerIndex {
  private static final int LEAST_PLACES = 16;
  private static final long FREE = 0;

  private final Pages pool;
  private long[] places = new long[LEAST_PLACES];
  private int size;

  LayerIndex(Pages pool) {
    this.pool = pool;
  }

  /** Nobody may look here any more. */
  void close() {
    pool.giveIndex(places);
    places = new long[0];
  }

  int size() {
    return size;
  }

  long bytes() {
    return (long) places.length * Long.BYTES;
  }

  /** Reads where a search for the hash begins; see {@link LookAhead}. */
  long touch(int hash) {
    return places[hash & places.length - 1];
  }

  /** The first place that has the hash or is free. @param from the hash itself, or one more than what this has said before */
  int search(int hash, int from) {
    int mask = places.length - 1;
    int place = from & mask;
    while (hashOf(places[place]) != hash && places[place] != FREE) {
      place = place + 1 & mask;
    }
    return place;
  }

  /** Whether there is such a place, and it has the hash. */
  boolean has(int place, int hash) {
    return place >= 0 && place < places.length && hashOf(places[place]) == hash && places[place] != FREE;
  }

  /** {@link LayerEntries#NONE}: the place is free. */
  int address(int place) {
    return (int) places[place];
  }

  /** At the free place that a search has ended at. Others may move. */
  void add(int place, int hash, int address) {
    places[place] = entry(hash, address);
    if (++size * 5L > places.length * 4L) {
      resize(2 * places.length);
    }
  }

  void replace(int place, int address) {
    places[place] = entry(hashOf(places[place]), address);
  }

  void replaceAll(IntUnaryOperator address) {
    for (int place = 0; place < places.length; place++) {
      if (places[place] != FREE) {
        replace(place, address.applyAsInt(address(place)));
      }
    }
  }

  /** Those behind it that would not be found any more move up. */
  void remove(int place) {
    int mask = places.length - 1;
    int hole = place;
    for (int next = place + 1 & mask; places[next] != FREE; next = next + 1 & mask) {
      if ((next - hashOf(places[next]) & mask) >= (next - hole & mask)) {
        places[hole] = places[next];
        hole = next;
      }
    }
    places[hole] = FREE;
    // Who goes through all places must not pay for entries of long ago.
    if (--size < places.length / 8 && places.length > LEAST_PLACES) {
      resize(places.length / 2);
    }
  }

  /** Ascending: as they lie in memory. */
  int[] addresses() {
    int[] all = new int[size];
    int count = 0;
    for (long entry : places) {
      if (entry != FREE) {
        all[count++] = (int) entry;
      }
    }
    Arrays.sort(all);
    return all;
  }

  private void resize(int length) {
    long[] old = places;
    places = pool.takeIndex(length);
    for (long entry : old) {
      if (entry != FREE) {
        int place = hashOf(entry) & length - 1;
        while (places[place] != FREE) {
          place = place + 1 & length - 1;
        }
        places[place] = entry;
      }
    }
    pool.giveIndex(old);
  }

  private static long entry(int hash, int address) {
    return (long) hash << Integer.SIZE | Integer.toUnsignedLong(address);
  }

  private static int hashOf(long entry) {
    return (int) (entry >>> Integer.SIZE);
  }
}
