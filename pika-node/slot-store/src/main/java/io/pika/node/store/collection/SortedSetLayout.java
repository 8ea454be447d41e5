package io.pika.node.store.collection;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.format.Layout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;

/**
 * The two indexes of a sorted set, shared by its commands and the expirer.
 *
 * <p>A large range is removed from the score index alone, with one range delete. Its entries in the member index are scattered, so they
 * stay behind as stale until the expirer has swept them.
 */
public final class SortedSetLayout {
  public static final byte MEMBERS = 'm';
  public static final byte ORDER = 's';
  public static final int ORDER_BYTES = 1 + Long.BYTES;
  private static final int MEMBER_PREFIX_BYTES = 1 + Integer.BYTES;

  private SortedSetLayout() {}

  public static byte[] orderName(double score, byte[] member) {
    return ByteBuffer.allocate(ORDER_BYTES + member.length).put(ORDER).putLong(order(score)).put(member)
        .array();
  }

  /** Bits that sort, unsigned, as the scores do. The value after that of infinity belongs to no score. */
  public static long order(double score) {
    return Layout.sortable(score);
  }

  /** Whether an entry of the member index has no counterpart in the score index. */
  public static boolean isStale(Elements set, byte[] name, byte[] score) {
    return !set.has(orderName(ByteBuffer.wrap(score).getDouble(),
        Arrays.copyOfRange(name, MEMBER_PREFIX_BYTES, name.length)));
  }

  /** Deletes some stale entries. Returns the hash to continue at; empty when the sweep is complete. */
  public static OptionalInt sweep(Elements set, int fromHash, CleanupBudget budget) {
    byte[] from = ByteBuffer.allocate(MEMBER_PREFIX_BYTES).put(MEMBERS).putInt(fromHash).array();
    try (ElementWalk walk = set.walk(from, new byte[]{MEMBERS + 1})) {
      while (walk.next()) {
        byte[] name = walk.name();
        int hash = ByteBuffer.wrap(name).getInt(1);
        if (!budget.take(name) && hash != fromHash) {
          return OptionalInt.of(hash);
        }
        if (isStale(set, name, walk.value())) {
          set.delete(name);
        }
      }
    }
    return OptionalInt.empty();
  }
}
