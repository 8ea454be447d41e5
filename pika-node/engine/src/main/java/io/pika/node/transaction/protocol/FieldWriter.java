package io.pika.node.transaction.protocol;

import io.pika.core.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;

/** Writes big-endian fields. Byte strings and lists start with a 4-byte length. */
final class FieldWriter {
  private static final int SPARE_BYTES = 128;

  private ByteBuffer out = ByteBuffer.allocate(SPARE_BYTES);

  FieldWriter putByte(int value) {
    reserve(1).put((byte) value);
    return this;
  }

  FieldWriter putInt(int value) {
    reserve(Integer.BYTES).putInt(value);
    return this;
  }

  FieldWriter putLong(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  FieldWriter putId(TransactionId id) {
    return putLong(id.coordinator()).putLong(id.sequence());
  }

  FieldWriter putBytes(Bytes value) {
    putInt(value.size()).reserve(value.size()).put(value.array());
    return this;
  }

  <T> FieldWriter putList(List<T> items, BiConsumer<FieldWriter, T> item) {
    putInt(items.size());
    items.forEach(each -> item.accept(this, each));
    return this;
  }

  /** The buffer, with room for that many more bytes. */
  ByteBuffer reserve(int bytes) {
    if (out.remaining() < bytes) {
      out = ByteBuffer.allocate(Math.max(out.position() + bytes + SPARE_BYTES, out.capacity() / 2 * 3))
          .put(out.flip());
    }
    return out;
  }

  byte[] toArray() {
    byte[] written = new byte[out.position()];
    out.get(0, written);
    return written;
  }

  /** A last field that only a transaction over two tables has. */
  FieldWriter putOtherTable(int table) {
    return table == Message.SAME_TABLE ? this : putInt(table);
  }
}
