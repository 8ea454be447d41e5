package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.Entry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the fields of reads and write sets.
 *
 * <pre>
 * number:   unsigned LEB128
 * bytes:    | length number | content |
 * optional: | 0 |, or | 1 | field |
 * entry:    | type number | expireAtMs number | value bytes |
 * range:    | from bytes | to optional bytes |
 * </pre>
 */
final class Encoder {
  private byte[] buffer = new byte[128];
  private int size;

  Encoder number(long value) {
    ensure(10);
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      buffer[size++] = (byte) (rest | 0x80);
    }
    buffer[size++] = (byte) rest;
    return this;
  }

  Encoder flag(boolean value) {
    return number(value ? 1 : 0);
  }

  Encoder bytes(byte[] value) {
    number(value.length);
    ensure(value.length);
    System.arraycopy(value, 0, buffer, size, value.length);
    size += value.length;
    return this;
  }

  Encoder optionalBytes(byte @Nullable [] value) {
    return value == null ? flag(false) : flag(true).bytes(value);
  }

  Encoder entry(Entry entry) {
    return number(entry.type()).number(entry.expireAtMs()).bytes(entry.value());
  }

  Encoder range(NameRange range) {
    return bytes(range.from()).optionalBytes(range.toOrNull());
  }

  int size() {
    return size;
  }

  byte[] toArray() {
    return Arrays.copyOf(buffer, size);
  }

  private void ensure(int more) {
    if (more > buffer.length - size) {
      buffer = Arrays.copyOf(buffer, Math.addExact(size + size / 2 + 128, more));
    }
  }
}
