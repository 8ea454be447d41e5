package io.pika.proxy.rdb;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Converts a document in RedisJSON's encoding 4 to JSON text. That encoding is CBOR (RFC 8949) with definite lengths, in which an array of
 * numbers is a {@link TypedArray}. Whoever stores the text checks its UTF-8.
 *
 * <pre>item: | major type u3 | 0 to 23: the argument; 24 to 27: it follows in 1, 2, 4 or 8 bytes, BE | content |</pre>
 */
final class CborJson {
  private static final int UNSIGNED = 0;
  private static final int NEGATIVE = 1;
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;
  private static final int FALSE = 0xf4;
  private static final int TRUE = 0xf5;
  private static final int NULL = 0xf6;
  private static final int FLOAT_16 = 0xf9;
  private static final int FLOAT_32 = 0xfa;
  private static final int FLOAT_64 = 0xfb;
  private static final int ARGUMENT_IN_1_BYTE = 24;
  private static final int ARGUMENT_IN_8_BYTES = 27;
  /** Protects the stack. It is above a table's limit, so that one deep document fails alone instead of ending an import. */
  private static final int MAX_DEPTH = 512;
  /** Leaves the output array room to double. */
  private static final int MAX_TEXT_BYTES = 1 << 30;

  private final PackedBytes in;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final long maxBytes;

  private CborJson(byte[] cbor, long maxBytes) {
    this.in = new PackedBytes(cbor, 0, cbor.length);
    this.maxBytes = Math.min(maxBytes, MAX_TEXT_BYTES);
  }

  /** Throws {@link DamagedException}, or {@link TooLongException} if the text would be longer than {@code maxBytes}. */
  static byte[] toText(byte[] cbor, long maxBytes) {
    CborJson converter = new CborJson(cbor, maxBytes);
    converter.value(0);
    if (converter.in.hasNext()) {
      throw new DamagedException("bytes follow a JSON document");
    }
    return converter.out.toByteArray();
  }

  private void value(int depth) {
    if (depth > MAX_DEPTH) {
      throw new DamagedException("a JSON document nests more than " + MAX_DEPTH + " levels");
    }
    int head = in.take();
    long argument = argument(head);
    switch (head >> 5) {
      case UNSIGNED -> write(Long.toUnsignedString(argument));
      case NEGATIVE -> write(Long.toString(-1 - signed(argument)));
      case TEXT -> string(in.take(argument));
      case ARRAY -> sequence('[', signed(argument), () -> value(depth + 1), ']');
      case MAP -> sequence('{', signed(argument), () -> member(depth + 1), '}');
      case TAG -> typedArray(TypedArray.ofTag(argument), content(BYTES));
      default -> write(scalar(head, argument));
    }
  }

  private long argument(int head) {
    int info = head & 0x1f;
    if (info < ARGUMENT_IN_1_BYTE) {
      return info;
    }
    if (info > ARGUMENT_IN_8_BYTES) {
      throw unexpected();
    }
    int bytes = 1 << (info - ARGUMENT_IN_1_BYTE);
    return Long.reverseBytes(in.takeLittleEndian(bytes)) >>> (Long.SIZE - Byte.SIZE * bytes);
  }

  private static long signed(long argument) {
    if (argument < 0) {
      throw unexpected();
    }
    return argument;
  }

  private byte[] content(int majorType) {
    int head = in.take();
    if (head >> 5 != majorType) {
      throw unexpected();
    }
    return in.take(argument(head));
  }

  /** A single number is a double, which CBOR stores in fewer bytes if that is exact. */
  private static String scalar(int head, long bits) {
    return switch (head) {
      case FALSE -> "false";
      case TRUE -> "true";
      case NULL -> "null";
      case FLOAT_16 -> TypedArray.text(Float.float16ToFloat((short) bits));
      case FLOAT_32 -> TypedArray.text(Float.intBitsToFloat((int) bits));
      case FLOAT_64 -> TypedArray.text(Double.longBitsToDouble(bits));
      default -> throw unexpected();
    };
  }

  private void member(int depth) {
    string(content(TEXT));
    write(':');
    value(depth);
  }

  private void typedArray(TypedArray type, byte[] elements) {
    if (elements.length % type.elementBytes() != 0) {
      throw unexpected();
    }
    PackedBytes numbers = new PackedBytes(elements, 0, elements.length);
    sequence('[', elements.length / type.elementBytes(), () -> write(type.takeText(numbers)), ']');
  }

  private void sequence(char open, long count, Runnable element, char close) {
    write(open);
    for (long i = 0; i < count; i++) {
      if (i > 0) {
        write(',');
      }
      element.run();
    }
    write(close);
  }

  private void string(byte[] utf8) {
    write('"');
    int from = 0;
    for (int at = 0; at < utf8.length; at++) {
      int next = utf8[at] & 0xff;
      if (next < ' ' || next == '"' || next == '\\') {
        write(utf8, from, at);
        write(escape(next));
        from = at + 1;
      }
    }
    write(utf8, from, utf8.length);
    write('"');
  }

  private static String escape(int character) {
    int known = "\"\\\b\f\n\r\t".indexOf(character);
    return known < 0
        ? "\\u" + Integer.toHexString(0x10000 | character).substring(1)
        : "\\" + "\"\\bfnrt".charAt(known);
  }

  private void write(char ascii) {
    reserve(1);
    out.write(ascii);
  }

  private void write(String ascii) {
    write(ascii.getBytes(StandardCharsets.US_ASCII), 0, ascii.length());
  }

  private void write(byte[] bytes, int from, int to) {
    reserve(to - from);
    out.write(bytes, from, to - from);
  }

  private void reserve(long bytes) {
    if (out.size() + bytes > maxBytes) {
      throw new TooLongException(maxBytes);
    }
  }

  private static DamagedException unexpected() {
    return new DamagedException("unexpected CBOR item in a JSON document");
  }
}
