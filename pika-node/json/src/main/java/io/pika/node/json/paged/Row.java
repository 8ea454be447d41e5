package io.pika.node.json.paged;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A page, or a row of a {@link Directory}. A page's content is the compact text of its children, with commas between them.
 *
 * <pre>| number u32 | -> | text bytes u32 | values u32 | content |</pre>
 *
 * The counts are the row's share of the document. Each value counts with the comma or bracket after it, so the shares add up to one byte more than
 * the text.
 */
final class Row {
  static final int TARGET_BYTES = 4096;
  private static final int HEADER_BYTES = 2 * Integer.BYTES;

  private final byte[] bytes;

  Row(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Takes a filled buffer from {@link #allocate}. */
  @SuppressWarnings("ByteBufferBackingArray")
  Row(ByteBuffer filled) {
    this(filled.array());
  }

  static ByteBuffer allocate(int textBytes, int values, int contentBytes) {
    return ByteBuffer.allocate(HEADER_BYTES + contentBytes).putInt(textBytes).putInt(values);
  }

  static byte[] name(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  /** The size of the rows for so much content. A row may double before it is split. */
  static int limitFor(int contentBytes) {
    return contentBytes > 2 * TARGET_BYTES ? TARGET_BYTES : 2 * TARGET_BYTES;
  }

  byte[] bytes() {
    return bytes;
  }

  int textBytes() {
    return ByteBuffer.wrap(bytes).getInt(0);
  }

  int values() {
    return ByteBuffer.wrap(bytes).getInt(Integer.BYTES);
  }

  ByteBuffer content() {
    return ByteBuffer.wrap(bytes).position(HEADER_BYTES);
  }

  boolean isSameAs(Row other) {
    return Arrays.equals(bytes, other.bytes);
  }
}
