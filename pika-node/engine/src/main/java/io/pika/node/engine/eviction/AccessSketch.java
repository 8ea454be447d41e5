package io.pika.node.engine.eviction;

import io.pika.core.model.EvictionPolicy;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * When or how often keys were used, in a few bytes per key and without the keys: a count-min sketch with two cells for each. A collision
 * makes a key look used, never unused. Reads are not logged, so all keys look unused after a wake. Threads race on the cells, which can
 * lose an update.
 *
 * <pre>
 * recency:   | milliseconds since the start, from 1 |
 * frequency: | minutes since the start 24 bits | logarithmic counter 8 bits |, as in evict.c of Redis
 * </pre>
 */
final class AccessSketch {
  static final int MIN_CELLS = 256;
  /** {@link #grow} copies counters, so new keys would keep inheriting those of a burst that filled a small sketch before it grew. */
  private static final int MIN_COUNTER_CELLS = 4096;
  private static final int CELLS_PER_KEY = 4;
  private static final int FIRST_COUNT = 5;
  private static final int MAX_COUNT = 255;
  private static final int LOG_FACTOR = 10;
  private static final long MINUTE_MS = 60_000;
  /** About 12 days. Then all times move back by half of it. */
  private static final long MAX_AGE_MS = 1L << 30;

  private final boolean counts;
  private volatile long startMs;
  private volatile int[] cells;

  AccessSketch(EvictionPolicy policy, long nowMs) {
    this.counts = policy.isLfu();
    this.startMs = nowMs;
    this.cells = new int[counts ? MIN_COUNTER_CELLS : MIN_CELLS];
  }

  /** A hot path. */
  void use(long hash, long nowMs, boolean increments) {
    int[] all = cells;
    int first = (int) hash & (all.length - 1);
    int second = (int) (hash >>> Integer.SIZE) & (all.length - 1);
    if (!counts) {
      all[first] = Math.clamp(nowMs - startMs + 1, 1, Integer.MAX_VALUE);
      all[second] = all[first];
      return;
    }
    int minutes = minutes(nowMs);
    int count = Math.min(decayed(all[first], minutes), decayed(all[second], minutes));
    if (count < FIRST_COUNT) {
      count = FIRST_COUNT;
    } else if (increments && count < MAX_COUNT
        && ThreadLocalRandom.current().nextInt((count - FIRST_COUNT) * LOG_FACTOR + 1) == 0) {
      count++;
    }
    all[first] = (minutes << Byte.SIZE) | Math.max(count, decayed(all[first], minutes));
    all[second] = (minutes << Byte.SIZE) | Math.max(count, decayed(all[second], minutes));
  }

  /** The key with the lowest score goes first. */
  int score(long hash, long nowMs) {
    int[] all = cells;
    int first = all[(int) hash & (all.length - 1)];
    int second = all[(int) (hash >>> Integer.SIZE) & (all.length - 1)];
    return counts
        ? Math.min(decayed(first, minutes(nowMs)), decayed(second, minutes(nowMs)))
        : Math.min(first, second);
  }

  /**
   * For an evicted key. Counters that stayed would be inherited by new keys, and rise above those of keys in use. A cell with a higher
   * count belongs to another key too, and is kept.
   */
  void forget(long hash, long nowMs) {
    if (counts) {
      int[] all = cells;
      int count = score(hash, nowMs);
      for (int cell : new int[]{(int) hash & (all.length - 1),
          (int) (hash >>> Integer.SIZE) & (all.length - 1)}) {
        if (decayed(all[cell], minutes(nowMs)) == count) {
          all[cell] = Math.min(count, FIRST_COUNT - 1) | (minutes(nowMs) << Byte.SIZE);
        }
      }
    }
  }

  private int minutes(long nowMs) {
    return (int) (Math.max(0, nowMs - startMs) / MINUTE_MS);
  }

  /** A counter loses one for each minute without a use. */
  private static int decayed(int cell, int minutes) {
    return Math.max(0, (cell & MAX_COUNT) - Math.max(0, minutes - (cell >>> Byte.SIZE)));
  }

  int cellCount() {
    return cells.length;
  }

  boolean isTooSmallFor(long keys) {
    return cells.length < keys * CELLS_PER_KEY;
  }

  /** Both halves get the old cells, because a key may be in either. For one thread. */
  void grow() {
    int[] old = cells;
    int[] doubled = Arrays.copyOf(old, 2 * old.length);
    System.arraycopy(old, 0, doubled, old.length, old.length);
    cells = doubled;
  }

  synchronized void age(long nowMs) {
    if (!counts && nowMs - startMs > MAX_AGE_MS) {
      long shiftMs = nowMs - startMs - MAX_AGE_MS / 2;
      int[] all = cells;
      Arrays.setAll(all, at -> (int) Math.max(0, all[at] - shiftMs));
      startMs += shiftMs;
    }
  }
}
