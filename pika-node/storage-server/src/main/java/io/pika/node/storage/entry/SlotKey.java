package io.pika.node.storage.entry;

import java.nio.ByteBuffer;

/** A position in a table, ordered by slot and then by key. */
public record SlotKey(int slot, ByteBuffer key) implements Comparable<SlotKey> {
  public static final SlotKey MIN = startOf(0);
  public static final SlotKey MAX = startOf(Integer.MAX_VALUE);

  public static SlotKey of(int slot, byte[] key) {
    return new SlotKey(slot, ByteBuffer.wrap(key));
  }

  public static SlotKey startOf(int slot) {
    return of(slot, new byte[0]);
  }

  /** Whether this is certainly greater than the key behind a bound of the index. */
  public boolean isAfter(SlotKey bound) {
    return slot != bound.slot ? slot > bound.slot : Keys.isAfter(key, bound.key);
  }

  @Override
  public int compareTo(SlotKey other) {
    return slot != other.slot ? Integer.compare(slot, other.slot) : Keys.compare(key, other.key);
  }
}
