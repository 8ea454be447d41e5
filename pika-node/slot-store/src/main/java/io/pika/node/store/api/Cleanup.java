package io.pika.node.store.api;

import java.nio.ByteBuffer;

/**
 * Work that the expirer owes a collection, stored in its {@link CollectionHead}. The key is in the expiry index at {@link #dueMs}.
 * Written from feature level 2 on. The first byte identifies the format; a changed layout takes a new number.
 *
 * <pre>
 * | 1 | dueMs u64 | latestMs u64 | count u64 | index u64 |
 * | 2 | dueMs u64 | nextHash u32 |
 * </pre>
 */
public sealed interface Cleanup {
  /** Unix time in milliseconds, above 0. */
  long dueMs();

  byte[] encode();

  /**
   * A hash with fields that expire.
   *
   * @param dueMs no field expires earlier
   * @param latestMs when the last of them expires
   * @param count stored fields with an expiry, expired ones included
   * @param index the collection that holds the times, see {@code FieldExpiries}
   */
  record ExpiringFields(long dueMs, long latestMs, long count, long index) implements Cleanup {
    private static final byte FORMAT = 1;

    @Override
    public byte[] encode() {
      return ByteBuffer.allocate(1 + 4 * Long.BYTES).put(FORMAT).putLong(dueMs).putLong(latestMs)
          .putLong(count).putLong(index).array();
    }
  }

  /**
   * A sorted set whose member index still has entries of removed members, see {@code SortedSetLayout}.
   *
   * @param nextHash the member hash at which the sweep continues
   */
  record StaleMembers(long dueMs, int nextHash) implements Cleanup {
    private static final byte FORMAT = 2;

    @Override
    public byte[] encode() {
      return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES).put(FORMAT).putLong(dueMs).putInt(nextHash)
          .array();
    }
  }

  static Cleanup read(ByteBuffer in) {
    byte format = in.get();
    return switch (format) {
      case ExpiringFields.FORMAT ->
        new ExpiringFields(in.getLong(), in.getLong(), in.getLong(), in.getLong());
      case StaleMembers.FORMAT -> new StaleMembers(in.getLong(), in.getInt());
      default -> throw new IllegalStateException(
          "a collection has format " + format + ", which needs a newer version of the node");
    };
  }
}
