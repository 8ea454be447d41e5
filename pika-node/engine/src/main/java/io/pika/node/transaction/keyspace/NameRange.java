package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeyRange.Order;
import io.pika.node.store.api.SlotEntry;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** The element names in [from, to). Compare the bounds with {@link #compare}, because either may stand for the end of all names. */
@SuppressWarnings({"ArrayRecordComponent", "ReferenceEquality"}) // END is known by its identity.
record NameRange(byte[] from, byte[] to) {
  private static final byte[] END = {};
  static final NameRange ALL = of(Elements.FROM_START, null);

  static NameRange of(byte[] from, byte @Nullable [] to) {
    return new NameRange(from, to == null ? END : to);
  }

  static NameRange only(byte[] name) {
    return new NameRange(name, Arrays.copyOf(name, name.length + 1));
  }

  static int compare(byte[] left, byte[] right) {
    return left == END || right == END
        ? Boolean.compare(left == END, right == END)
        : Arrays.compareUnsigned(left, right);
  }

  byte @Nullable [] toOrNull() {
    return to == END ? null : to;
  }

  boolean isEmpty() { return compare(from, to) >= 0; }

  boolean isOneName() { return Arrays.equals(to, only(from).to); }

  boolean contains(byte[] name) {
    return compare(from, name) <= 0 && compare(name, to) < 0;
  }

  /** What a walk over this range has left when it has passed the other. */
  NameRange after(NameRange passed, Order order) {
    return order == Order.UP ? new NameRange(passed.to, to) : new NameRange(from, passed.from);
  }

  /** What a walk over this range passes before it reaches the name. */
  NameRange before(byte[] name, Order order) {
    return order == Order.UP ? new NameRange(from, name) : new NameRange(only(name).to, to);
  }

  /** The first of the rows that a walk over this range reaches. */
  @Nullable
  SlotEntry first(NavigableMap<byte[], byte[]> rows, Order order) {
    Map.Entry<byte[], byte[]> row = order == Order.UP ? rows.ceilingEntry(from) : rows.lowerEntry(to);
    return row != null && contains(row.getKey()) ? new SlotEntry(row.getKey(), row.getValue()) : null;
  }
}
