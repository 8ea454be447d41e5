package io.pika.node.engine.executor;

import io.pika.node.store.slot.StripeArray;
import java.util.Arrays;

/** The locks that some commands need, sorted by a bit for each. A hot path. */
public final class StripeSet {
  private static final int[] NONE = {};

  private final long[] bits = new long[StripeArray.GROUP_SIZE / Long.SIZE];
  /** The first stripe of the group that the bits stand for; -1 while empty. */
  private int base = -1;
  /** Stripes of other groups, unsorted. */
  private int[] others = NONE;
  private int otherCount;

  public void add(int stripe) {
    int group = stripe & -StripeArray.GROUP_SIZE;
    if (base < 0 || base == group) {
      base = group;
      bits[(stripe - group) / Long.SIZE] |= 1L << stripe;
      return;
    }
    if (otherCount == others.length) {
      others = Arrays.copyOf(others, 2 * otherCount + 16);
    }
    others[otherCount++] = stripe;
  }

  /** Each once. It is empty then. */
  public int[] takeAscending() {
    int count = otherCount;
    for (long word : bits) {
      count += Long.bitCount(word);
    }
    int[] stripes = new int[count];
    int next = 0;
    for (int i = 0; i < bits.length; i++) {
      for (long rest = bits[i]; rest != 0; rest &= rest - 1) {
        stripes[next++] = base + i * Long.SIZE + Long.numberOfTrailingZeros(rest);
      }
      bits[i] = 0;
    }
    base = -1;
    return otherCount == 0 ? stripes : withOthers(stripes);
  }

  private int[] withOthers(int[] stripes) {
    System.arraycopy(others, 0, stripes, stripes.length - otherCount, otherCount);
    otherCount = 0;
    Arrays.sort(stripes);
    int distinct = 1;
    for (int i = 1; i < stripes.length; i++) {
      if (stripes[i] != stripes[distinct - 1]) {
        stripes[distinct++] = stripes[i];
      }
    }
    return Arrays.copyOf(stripes, distinct);
  }
}
