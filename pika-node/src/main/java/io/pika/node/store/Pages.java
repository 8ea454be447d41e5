package io.pika.node.store;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Pages and indexes of layers that have gone to RocksDB, kept for the layers to come. A node that is written to fills thousands in a
 * second, which live for up to minutes: were they new ones, the collector would copy each of them, in pauses, before it takes it for an
 * old one. Any thread.
 */
final class Pages {
  static final int BYTES = 32 << 10;
  /** Smaller indexes are not worth keeping. */
  private static final int LEAST_PLACES = 1 << 10;
  /** They are gone through one by one. */
  private static final int MOST_INDEXES = 256;

  private final long mostPages;
  private final long mostPlaces;
  private final ArrayDeque<byte[]> free = new ArrayDeque<>();
  /** The oldest first, which go when there is no room: perhaps nobody needs their length any more. */
  private final ArrayDeque<long[]> indexes = new ArrayDeque<>();
  private long roomForPlaces;

  /** @param bytes that are kept at most, a fifth of them of indexes */
  Pages(long bytes) {
    this.mostPages = (bytes - bytes / 5) / BYTES;
    this.mostPlaces = bytes / 5 / Long.BYTES;
    this.roomForPlaces = mostPlaces;
  }

  /** Anything may be in it. */
  synchronized byte[] take() {
    byte[] page = free.pollLast();
    return page == null ? new byte[BYTES] : page;
  }

  /** Nobody may look at it any more. One of another length is let go. */
  synchronized void give(byte[] page) {
    if (page.length == BYTES && free.size() < mostPages) {
      free.addLast(page);
    }
  }

  /** So many zeros, for a {@link LayerIndex}. */
  long[] takeIndex(int places) {
    long[] kept = places < LEAST_PLACES ? null : keptIndex(places);
    if (kept == null) {
      return new long[places];
    }
    Arrays.fill(kept, 0);
    return kept;
  }

  private synchronized long @Nullable [] keptIndex(int places) {
    for (Iterator<long[]> each = indexes.descendingIterator(); each.hasNext();) {
      long[] index = each.next();
      if (index.length == places) {
        each.remove();
        roomForPlaces += places;
        return index;
      }
    }
    return null;
  }

  /** Nobody may look at it any more. */
  synchronized void giveIndex(long[] index) {
    if (index.length < LEAST_PLACES || index.length > mostPlaces) {
      return;
    }
    indexes.addLast(index);
    roomForPlaces -= index.length;
    while (roomForPlaces < 0 || indexes.size() > MOST_INDEXES) {
      roomForPlaces += indexes.removeFirst().length;
    }
  }
}
