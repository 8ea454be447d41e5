package io.pika.node.store.remote;

import io.pika.node.storage.TableReads;
import io.pika.node.store.format.EntryStub;
import io.pika.node.store.format.Layout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All keys of a slot in [from, to), so a key that is not among the rows is absent. A row may hold only the start of its value. The contents
 * are immutable.
 *
 * <pre>row: | keyLength i32 | valueLength i32 | key | value, or its first bytes |</pre>
 */
final class Page {
  static final int TARGET_BYTES = 16 << 10;
  static final int ROW_HEADER_BYTES = 2 * Integer.BYTES;
  static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
  /** Values up to this length are never truncated. It covers the entry of any collection. */
  static final int SHORT_VALUE_BYTES = EntryStub.MAX_WHOLE_BYTES;
  /** The objects of a page, and its entries in the index and the eviction queue. */
  private static final int OVERHEAD_BYTES = 220;

  final byte[] from;
  final byte[] to;
  /** The slot has had these contents since this version. */
  final long version;
  final byte[] data;
  /** The offset of each row, followed by the end of the last. */
  final int[] starts;
  /** Read since eviction last passed it. This and {@link #hot} are hints, so races are harmless. */
  boolean referenced;
  /** Belongs in the hot set. */
  boolean hot;

  Page(byte[] from, byte[] to, long version, byte[] data, int[] starts) {
    this.from = from;
    this.to = to;
    this.version = version;
    this.data = data;
    this.starts = starts;
  }

  static Page empty(byte[] from, byte[] to, long version) {
    return new Page(from, to, version, Layout.NO_VALUE, new int[1]);
  }

  /** The value of a row, or the head of its entry if it is truncated. Null for an absent key. */
  static byte @Nullable [] valueOrHead(TableReads.@Nullable Row row) {
    if (row == null) {
      return null;
    }
    return row.isTruncated() ? Arrays.copyOf(row.value(), Layout.HEAD_BYTES) : row.value();
  }

  int rows() {
    return starts.length - 1;
  }

  long heapBytes() {
    return (long) OVERHEAD_BYTES + from.length + to.length + data.length + Integer.BYTES * (long) rows();
  }

  boolean covers(byte[] key) {
    return Layout.ORDER.compare(from, key) <= 0 && Layout.ORDER.compare(key, to) < 0;
  }

  /** The key's row, or {@code -(insertion point) - 1}. */
  int search(byte[] key) {
    int low = 0;
    int high = rows() - 1;
    while (low <= high) {
      int row = (low + high) >>> 1;
      int order = Arrays.compareUnsigned(data, starts[row] + ROW_HEADER_BYTES, valueStart(row), key, 0,
          key.length);
      if (order == 0) {
        return row;
      }
      if (order < 0) {
        low = row + 1;
      } else {
        high = row - 1;
      }
    }
    return -low - 1;
  }

  /** The first row at or after a key; {@link #rows} if there is none. */
  int ceiling(byte[] key) {
    int row = search(key);
    return row < 0 ? -row - 1 : row;
  }

  byte[] key(int row) {
    return Arrays.copyOfRange(data, starts[row] + ROW_HEADER_BYTES, valueStart(row));
  }

  int valueLength(int row) {
    return (int) INT.get(data, starts[row] + Integer.BYTES);
  }

  boolean hasValue(int row, int maxBytes) {
    return heldBytes(row) >= Math.min(maxBytes, valueLength(row));
  }

  byte[] value(int row, int maxBytes) {
    int start = valueStart(row);
    return Arrays.copyOfRange(data, start, start + Math.min(maxBytes, heldBytes(row)));
  }

  /** See {@link EntryStub}. */
  byte[] stub(int row) {
    return valueLength(row) <= SHORT_VALUE_BYTES
        ? value(row, SHORT_VALUE_BYTES)
        : EntryStub.of(value(row, Layout.HEAD_BYTES), valueLength(row));
  }

  private int valueStart(int row) {
    return starts[row] + ROW_HEADER_BYTES + (int) INT.get(data, starts[row]);
  }

  private int heldBytes(int row) {
    return starts[row + 1] - valueStart(row);
  }

  void touch() {
    if (!referenced || !hot) {
      referenced = true;
      hot = true;
    }
  }

  /** Whether {@link #withoutLongValues} would free at least a third of the page. */
  boolean isValueHeavy() {
    long longValues = 0;
    for (int row = 0; row < rows(); row++) {
      int held = heldBytes(row);
      longValues += held > SHORT_VALUE_BYTES ? held : 0;
    }
    return 3 * longValues >= heapBytes();
  }

  Page withoutLongValues() {
    PageBuilder keys = new PageBuilder(0);
    for (int row = 0; row < rows(); row++) {
      keys.add(key(row), value(row, SHORT_VALUE_BYTES), valueLength(row));
    }
    return keys.build(from, to, version);
  }

  Page slice(byte[] low, byte[] high) {
    PageBuilder part = new PageBuilder(0);
    part.copy(this, ceiling(low), ceiling(high));
    return part.build(low, high, version);
  }

  /** Joins this page with the one that starts at its end. */
  Page join(Page next) {
    PageBuilder both = new PageBuilder(data.length + next.data.length);
    both.copy(this, 0, rows());
    both.copy(next, 0, next.rows());
    return both.build(from, next.to, Math.max(version, next.version));
  }

  /** Cuts the page into similar pieces. A large row gets a page that covers only its key, so that changes next to it never copy it. */
  List<Page> split() {
    if (data.length <= TARGET_BYTES) {
      return List.of(this);
    }
    int pieceBytes = data.length / Math.ceilDiv(data.length, TARGET_BYTES);
    TreeSet<byte[]> cuts = new TreeSet<>(Layout.ORDER);
    int pieceStart = 0;
    for (int row = 0; row < rows(); row++) {
      if (starts[row + 1] - starts[row] > TARGET_BYTES) {
        cuts.add(key(row));
        cuts.add(Layout.after(key(row)));
        pieceStart = starts[row + 1];
      } else if (starts[row] - pieceStart >= pieceBytes) {
        cuts.add(key(row));
        pieceStart = starts[row];
      }
    }
    cuts.add(to);
    List<Page> pieces = new ArrayList<>();
    byte[] low = from;
    for (byte[] cut : cuts.tailSet(from, false)) {
      pieces.add(slice(low, cut));
      low = cut;
    }
    return List.copyOf(pieces);
  }
}
