package io.pika.node.transaction.protocol;

import io.pika.core.bytes.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Reads what {@link FieldWriter} wrote. Malformed input throws {@link IllegalArgumentException}. */
final class Fields {
  private Fields() {}

  /** Checks the leading version byte, and that the parser consumes all the rest. */
  static <T> T parse(byte[] bytes, int version, Function<ByteBuffer, T> parser) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      if (in.get() != version) {
        throw new IllegalArgumentException("unknown transaction format version " + bytes[0]);
      }
      T value = parser.apply(in);
      if (in.hasRemaining()) {
        throw new IllegalArgumentException("transaction data has trailing bytes");
      }
      return value;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("transaction data is truncated", e);
    }
  }

  static TransactionId id(ByteBuffer in) {
    return new TransactionId(in.getLong(), in.getLong());
  }

  static Bytes bytes(ByteBuffer in) {
    byte[] value = new byte[length(in)];
    in.get(value);
    return Bytes.of(value);
  }

  static <T> List<T> list(ByteBuffer in, Function<ByteBuffer, T> item) {
    List<T> items = new ArrayList<>();
    for (int left = length(in); left > 0; left--) {
      items.add(item.apply(in));
    }
    return items;
  }

  private static int length(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    return length;
  }

  /** See {@link FieldWriter#putOtherTable}. */
  static int otherTable(ByteBuffer in) {
    return in.hasRemaining() ? in.getInt() : Message.SAME_TABLE;
  }

  /** A stored row has version 1, or version 2 if it ends with the id of another table. */
  static int rowVersion(int otherTable) {
    return otherTable == Message.SAME_TABLE ? 1 : 2;
  }

  /** Parses a stored row. The parser gets a reader for the last field. */
  static <T> T parseRow(byte[] bytes, BiFunction<ByteBuffer, IntSupplier, T> parser) {
    boolean twoTables = bytes.length > 0 && bytes[0] == 2;
    return parse(bytes, twoTables ? 2 : 1,
        in -> parser.apply(in, () -> twoTables ? in.getInt() : Message.SAME_TABLE));
  }
}
