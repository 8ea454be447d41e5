package io.pika.core.meta;

import io.pika.core.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** Copies values into direct buffers. The garbage collector frees a buffer once none of its values is in use. Not thread-safe. */
final class OffHeapValues {
  private static final int BUFFER_BYTES = 1 << 20;

  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /** Any thread may read the result. */
  Supplier<Bytes> add(Bytes value) {
    if (buffer.remaining() < value.size()) {
      buffer = ByteBuffer.allocateDirect(Math.max(BUFFER_BYTES, value.size()));
    }
    ByteBuffer source = buffer;
    int offset = source.position();
    int length = value.size();
    source.put(value.array());
    return () -> {
      byte[] copy = new byte[length];
      source.get(offset, copy);
      return Bytes.of(copy);
    };
  }
}
