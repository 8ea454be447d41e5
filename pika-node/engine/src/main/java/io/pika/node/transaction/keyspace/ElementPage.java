package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeyRange.Order;
import io.pika.node.store.api.SlotEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * All stored elements of a range.
 *
 * <pre>| range | count | (name bytes | value bytes)... |</pre>
 */
record ElementPage(NameRange range, List<SlotEntry> rows) {
  /** Of a page's byte limit, for each row that it may have. */
  private static final int ROW_BYTES = 256;

  /** Reads the start of a range. The first {@code minRows} elements are taken whatever their size. */
  record Query(NameRange range, Order order, int minRows, int maxRows) {
    static Query read(Decoder in) {
      return new Query(in.range(), in.flag() ? Order.DOWN : Order.UP, in.integer(), in.integer());
    }

    Encoder write(Encoder out) {
      return out.range(range).flag(order == Order.DOWN).number(minRows).number(maxRows);
    }

    ElementPage run(Elements elements) {
      if (minRows > 0 && range.isOneName()) {
        byte[] value = elements.get(range.from());
        return new ElementPage(range,
            value == null ? List.of() : List.of(new SlotEntry(range.from(), value)));
      }
      List<SlotEntry> rows = new ArrayList<>();
      long bytesLeft = (long) maxRows * ROW_BYTES;
      try (ElementWalk walk = order == Order.UP
          ? elements.walk(range.from(), range.toOrNull())
          : elements.walkBack(range.from(), range.toOrNull())) {
        while (walk.next()) {
          SlotEntry row = new SlotEntry(walk.name(), walk.value());
          bytesLeft -= (long) row.key().length + row.value().length;
          if (rows.size() == maxRows || (bytesLeft < 0 && rows.size() >= minRows)) {
            return new ElementPage(range.before(row.key(), order), rows);
          }
          rows.add(row);
        }
      }
      return new ElementPage(range, rows);
    }
  }

  static ElementPage read(Decoder in) {
    NameRange range = in.range();
    List<SlotEntry> rows = new ArrayList<>();
    for (int left = in.integer(); left > 0; left--) {
      rows.add(new SlotEntry(in.bytes(), in.bytes()));
    }
    return new ElementPage(range, rows);
  }

  void write(Encoder out) {
    out.range(range).number(rows.size());
    rows.forEach(row -> out.bytes(row.key()).bytes(row.value()));
  }

  long heapBytes() {
    long bytes = (1L + rows.size()) * TransactionMemory.ITEM_BYTES + range.from().length + range.to().length;
    for (SlotEntry row : rows) {
      bytes += (long) row.key().length + row.value().length;
    }
    return bytes;
  }
}
