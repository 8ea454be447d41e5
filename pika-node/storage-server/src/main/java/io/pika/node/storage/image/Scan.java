package io.pika.node.storage.image;

import io.pika.node.storage.entry.SlotKey;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The range [from, to) and the direction in which it is read. "Near", "far", "behind" and "ahead" are relative to that direction. */
record Scan(SlotKey from, SlotKey to, Direction direction) {
  enum Direction {
    FORWARD, REVERSE
  }

  static final Scan ALL = new Scan(SlotKey.MIN, SlotKey.MAX, Direction.FORWARD);

  /** @param to null for the end of the slot */
  static Scan of(int slot, ByteBuffer from, @Nullable ByteBuffer to, Direction direction) {
    return new Scan(new SlotKey(slot, from), to == null ? SlotKey.startOf(slot + 1) : new SlotKey(slot, to),
        direction);
  }

  static Scan ofSlot(int slot) {
    return of(slot, ByteBuffer.allocate(0), null, Direction.FORWARD);
  }

  boolean isForward() { return direction == Direction.FORWARD; }

  SlotKey start() {
    return isForward() ? from : to;
  }

  boolean endsBefore(SlotKey key) {
    return isForward() ? key.compareTo(to) >= 0 : key.compareTo(from) < 0;
  }

  int compare(SlotKey left, SlotKey right) {
    return isForward() ? left.compareTo(right) : right.compareTo(left);
  }

  /** The index in a sorted list after some steps through it. */
  int index(int steps, int size) {
    return isForward() ? steps : size - 1 - steps;
  }

  SlotKey near(IndexEntry entry) {
    return isForward() ? entry.first() : entry.last();
  }

  SlotKey far(IndexEntry entry) {
    return isForward() ? entry.last() : entry.first();
  }
}
