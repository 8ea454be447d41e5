package io.pika.node.log;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A few buffers whose records have been appended, for the next ones: a new buffer is cleared first, and is not in the processor's
 * caches. A thread mostly gets the one that it had. Any thread.
 */
public final class SpareBuffers {
  /** A prime: the numbers of event loops' threads may be apart by any step. */
  private static final int PLACES = 7;
  private static final int MOST_BYTES = 320 << 10;

  private final AtomicReferenceArray<@Nullable ByteBuffer> spares = new AtomicReferenceArray<>(PLACES);

  /** With room for so many bytes at least. Anything may be in it. */
  ByteBuffer take(int bytes) {
    ByteBuffer spare = spares.getAndSet(place(), null);
    return spare != null && spare.capacity() >= bytes ? spare.clear() : ByteBuffer.allocate(bytes);
  }

  /** Nobody may look at it any more. */
  void give(ByteBuffer buffer) {
    if (buffer.capacity() <= MOST_BYTES) {
      spares.set(place(), buffer);
    }
  }

  private static int place() {
    return (int) (Thread.currentThread().threadId() % PLACES);
  }
}
