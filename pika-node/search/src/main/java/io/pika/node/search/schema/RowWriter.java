package io.pika.node.search.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.Collection;
import java.util.function.BiConsumer;

/** Encodes the values of index rows and of messages between nodes. Numbers and lengths are varints. */
public final class RowWriter {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  public RowWriter number(long value) {
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      out.write((int) rest | 0x80);
    }
    out.write((int) rest);
    return this;
  }

  /** The bytes are reversed, which makes round numbers short. */
  public RowWriter real(double value) {
    return number(Long.reverseBytes(Double.doubleToLongBits(value)));
  }

  public RowWriter bytes(byte[] value) {
    number(value.length);
    out.writeBytes(value);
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
    return out.toByteArray();
  }
}
