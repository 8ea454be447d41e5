package io.pika.node.store.format;

import io.pika.node.store.api.ElementWalk;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Reads the rows of a small collection in place, from the bytes of its entry. Written from feature level 2 on. A hot path.
 *
 * <pre>
 * | first HEAD_BYTES of an entry | format u8 | own length u16 | own | n u8 | offsets (2n + 1) u16 | score order | name | value | ... |
 * </pre>
 *
 * <p>The rows are sorted by name. The offsets, counted from the start of the entry, delimit the names and values. Format 1 has no
 * score order. Format 2 stores only the member index of a sorted set, and n row numbers of one byte each, in score order. Its score
 * index is derived from these, as rows n to 2n - 1. A changed layout takes a new format number.
 */
public final class PackedEntry {
  static final VarHandle U16 = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class,
      ByteOrder.BIG_ENDIAN);
  static final byte PLAIN = 1;
  static final byte SCORED = 2;
  static final int FORMAT_AT = Layout.HEAD_BYTES;
  static final int OWN_AT = FORMAT_AT + 1 + Short.BYTES;
  /** Rows of the member index: {@code | 'm' | hash u32 | member |} with the value {@code | score f64 |}. */
  static final byte MEMBER_ROW = 'm';
  static final int MEMBER_PREFIX_BYTES = 1 + Integer.BYTES;
  /** Rows of the score index: {@code | 's' | sortable score u64 | member |} without a value. */
  public static final byte SCORE_ROW = 's';
  public static final int SCORE_PREFIX_BYTES = 1 + Long.BYTES;

  private final byte[] bytes;
  private final int offsetsAt;
  private final int stored;
  private final int count;

  PackedEntry(byte[] bytes) {
    this.bytes = bytes;
    this.offsetsAt = OWN_AT + ownLength(bytes) + 1;
    this.stored = Byte.toUnsignedInt(bytes[offsetsAt - 1]);
    this.count = bytes[FORMAT_AT] == SCORED ? 2 * stored : stored;
  }

  static int ownLength(byte[] entry) {
    byte format = entry[FORMAT_AT];
    if (format != PLAIN && format != SCORED) {
      throw new IllegalStateException(
          "a packed collection has format " + format + ", which needs a newer version of the node");
    }
    return (char) U16.get(entry, FORMAT_AT + 1);
  }

  /** The number of rows, derived ones included. */
  int count() {
    return count;
  }

  boolean isDerived(int row) {
    return row >= stored;
  }

  /** The row of the member index from which a row is derived. */
  int source(int row) {
    return Byte.toUnsignedInt(bytes[offsetsAt + Short.BYTES * (2 * stored + 1) + row - stored]);
  }

  byte[] name(int row) {
    if (!isDerived(row)) {
      return Arrays.copyOfRange(bytes, nameAt(row), valueAt(row));
    }
    int source = source(row);
    byte[] name = Arrays.copyOfRange(bytes, nameAt(source) + MEMBER_PREFIX_BYTES - SCORE_PREFIX_BYTES,
        valueAt(source));
    name[0] = SCORE_ROW;
    LONG.set(name, 1, sortableScore(source));
    return name;
  }

  byte[] value(int row) {
    return isDerived(row) || valueAt(row) == nameAt(row + 1)
        ? Layout.NO_VALUE
        : Arrays.copyOfRange(bytes, valueAt(row), nameAt(row + 1));
  }

  void readName(int row, int skippedBytes, ElementWalk.Sink sink) {
    if (!isDerived(row)) {
      sink.accept(bytes, nameAt(row) + skippedBytes, valueAt(row));
    } else if (skippedBytes == SCORE_PREFIX_BYTES) {
      int source = source(row);
      sink.accept(bytes, nameAt(source) + MEMBER_PREFIX_BYTES, valueAt(source));
    } else {
      byte[] name = name(row);
      sink.accept(name, skippedBytes, name.length);
    }
  }

  void readValue(int row, ElementWalk.Sink sink) {
    if (isDerived(row)) {
      sink.accept(bytes, 0, 0);
    } else {
      sink.accept(bytes, valueAt(row), nameAt(row + 1));
    }
  }

  /** Compares a row's name with another name. */
  int compare(int row, byte[] name) {
    if (!isDerived(row)) {
      return Arrays.compareUnsigned(bytes, nameAt(row), valueAt(row), name, 0, name.length);
    }
    if (name.length > 0 && name[0] != SCORE_ROW) {
      return Byte.compareUnsigned(SCORE_ROW, name[0]);
    }
    if (name.length >= SCORE_PREFIX_BYTES) {
      return compareByScore(source(row), name);
    }
    return name.length <= 1 ? 1 : Arrays.compareUnsigned(name(row), name);
  }

  /** Compares the name derived from a row of the member index with a name of the score index. */
  int compareByScore(int memberRow, byte[] name) {
    int order = Long.compareUnsigned(sortableScore(memberRow), (long) LONG.get(name, 1));
    return order != 0
        ? order
        : Arrays.compareUnsigned(bytes, nameAt(memberRow) + MEMBER_PREFIX_BYTES, valueAt(memberRow), name,
            SCORE_PREFIX_BYTES, name.length);
  }

  boolean isMemberRow(int row) {
    return nameLength(row) >= MEMBER_PREFIX_BYTES && bytes[nameAt(row)] == MEMBER_ROW
        && length(row) - nameLength(row) == Double.BYTES;
  }

  private long sortableScore(int memberRow) {
    return Layout.sortable(Double.longBitsToDouble((long) LONG.get(bytes, valueAt(memberRow))));
  }

  /** The bytes of a stored row's name and value. */
  int length(int row) {
    return nameAt(row + 1) - nameAt(row);
  }

  int nameLength(int row) {
    return valueAt(row) - nameAt(row);
  }

  void copy(int row, byte[] out, int at) {
    System.arraycopy(bytes, nameAt(row), out, at, length(row));
  }

  private int nameAt(int row) {
    return (char) U16.get(bytes, offsetsAt + 2 * Short.BYTES * row);
  }

  private int valueAt(int row) {
    return (char) U16.get(bytes, offsetsAt + 2 * Short.BYTES * row + Short.BYTES);
  }
}
