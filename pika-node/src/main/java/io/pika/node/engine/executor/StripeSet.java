package io.pika.node.engine.executor;

import io.pika.node.store.slot.StripedLocks;

/** The locks that some commands need, sorted by a bit for each. A hot path. */
public final class StripeSet {
  private final long[] bits = new long[StripedLocks.STRIPES / Long.SIZE];

  public void add(int stripe) {
    bits[stripe / Long.SIZE] |= 1L << stripe;
  }

  /** Each once. It is empty then. */
  public int[] takeAscending() {
    int count = 0;
    for (long word : bits) {
      count += Long.bitCount(word);
    }
    int[] stripes = new int[count];
    int next = 0;
    for (int i = 0; i < bits.length; i++) {
      for (long rest = bits[i]; rest != 0; rest &= rest - 1) {
        stripes[next++] = i * Long.SIZE + Long.numberOfTrailingZeros(rest);
      }
      bits[i] = 0;
    }
    return stripes;
  }
}
