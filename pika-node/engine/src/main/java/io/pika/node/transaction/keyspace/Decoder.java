package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.Entry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads what {@link Encoder} wrote. Malformed input throws {@link IllegalArgumentException}. */
final class Decoder {
  private final byte[] buffer;
  private int position;

  Decoder(byte[] buffer) {
    this.buffer = buffer;
  }

  boolean hasMore() {
    return position < buffer.length;
  }

  void expectVersion(int known, String what) {
    long version = number();
    if (version != known) {
      throw new IllegalArgumentException(
          what + " has format " + version + ", which needs a newer version of the node");
    }
  }

  long number() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE && hasMore(); shift += 7) {
      byte next = buffer[position++];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw malformed();
  }

  /** A number that fits a non-negative int. */
  int integer() {
    long value = number();
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw malformed();
    }
    return (int) value;
  }

  boolean flag() {
    return number() != 0;
  }

  byte[] bytes() {
    int length = integer();
    if (length > buffer.length - position) {
      throw malformed();
    }
    position += length;
    return Arrays.copyOfRange(buffer, position - length, position);
  }

  byte @Nullable [] optionalBytes() {
    return flag() ? bytes() : null;
  }

  Entry entry() {
    return new Entry((byte) number(), number(), bytes());
  }

  NameRange range() {
    return NameRange.of(bytes(), optionalBytes());
  }

  IllegalArgumentException malformed() {
    return new IllegalArgumentException("transaction data is malformed at byte " + position);
  }
}
