package io.pika.node.search.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.BiConsumer;

/** Encodes the values of index rows and of messages between nodes. Numbers and lengths are varints. */
public final class RowWriter {
  private static final int MAX_NUMBER_BYTES = 10;

  private byte[] out = new byte[32];
  private int size;

  private void reserve(int bytes) {
    if (out.length - size < bytes) {
      out = Arrays.copyOf(out, Math.max(Math.addExact(size, bytes), 2 * out.length));
    }
  }

  public RowWriter number(long value) {
    reserve(MAX_NUMBER_BYTES);
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      out[size++] = (byte) (rest | 0x80);
    }
    out[size++] = (byte) rest;
    return this;
  }

  /** The bytes are reversed, which makes round numbers short. */
  public RowWriter real(double value) {
    return number(Long.reverseBytes(Double.doubleToLongBits(value)));
  }

  public RowWriter bytes(byte[] value) {
    number(value.length);
    reserve(value.length);
    System.arraycopy(value, 0, out, size, value.length);
    size += value.length;
    return this;
  }

  public RowWriter text(String value) {
    return bytes(value.getBytes(UTF_8));
  }

  public <T> RowWriter list(Collection<T> items, BiConsumer<RowWriter, T> write) {
    number(items.size());
    items.forEach(item -> write.accept(this, item));
    return this;
  }

  public byte[] toArray() {
    return Arrays.copyOf(out, size);
  }
}
