package io.pika.node.storage.format;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Large heap buffers for the deltas, sort runs and packs that pass through {@link Spool}s. The lent and the free buffers together stay
 * within a capacity; beyond it a request is refused and never waits. Thread-safe.
 */
public final class BufferPool {
  public static final BufferPool NONE = new BufferPool(0);

  /** A delta fits the third size and a pack the fourth. Each leaves room for the array's header in its last heap region. */
  private static final int[] SIZES = IntStream.of(1, 3, 5, 9).map(megabytes -> (megabytes << 20) - 64)
      .toArray();
  private static final int IDLE_SWEEPS = 10;

  private final long capacityBytes;
  /** Least recently used first. */
  private final List<ByteBuffer> free = new ArrayList<>();
  private long freeBytes;
  private long lentBytes;
  private int idleSweeps;

  public BufferPool(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  /** An empty buffer of at least this size, with old content beyond its position. Null if there is no room for one. */
  synchronized @Nullable ByteBuffer take(int minBytes) {
    int bytes = IntStream.of(SIZES).filter(size -> size >= minBytes).findFirst().orElse(0);
    if (bytes == 0 || lentBytes + bytes > capacityBytes) {
      return null;
    }
    idleSweeps = 0;
    lentBytes += bytes;
    for (int i = free.size() - 1; i >= 0; i--) {
      if (free.get(i).capacity() == bytes) {
        freeBytes -= bytes;
        return free.remove(i).clear();
      }
    }
    while (lentBytes + freeBytes > capacityBytes) {
      freeBytes -= free.removeFirst().capacity();
    }
    return ByteBuffer.allocate(bytes);
  }

  synchronized void release(ByteBuffer buffer) {
    lentBytes -= buffer.capacity();
    freeBytes += buffer.capacity();
    free.add(buffer);
  }

  /** Gives the free buffers back to the heap once the pool is idle. Call it about once a second. */
  public synchronized void sweep() {
    if (++idleSweeps == IDLE_SWEEPS) {
      free.clear();
      freeBytes = 0;
    }
  }

  /** Of lent and free buffers. */
  synchronized long heapBytes() {
    return lentBytes + freeBytes;
  }
}
