package io.pika.node.storage.cache;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/** Decoded blocks on the heap, evicted by CLOCK, so that a hit takes no lock. Concurrent misses of one block share a load. Thread-safe. */
public final class MemoryCache {
  /** An immutable decoded block. */
  public interface Value {
    int heapBytes();
  }

  public interface Loader<T> {
    T load() throws StorageException;
  }

  private static final class Cached {
    final BlockRef block;
    final Value value;
    /** Found since eviction last passed it. A hint, so races are harmless. */
    boolean referenced;

    Cached(BlockRef block, Value value) {
      this.block = block;
      this.value = value;
    }
  }

  /** For the key and the map's node. */
  private static final int ENTRY_BYTES = 256;

  private final long capacityBytes;
  private final Map<BlockRef, Cached> values = new ConcurrentHashMap<>();
  private final Map<BlockRef, FutureTask<Value>> loading = new ConcurrentHashMap<>();
  /** The monitor guards these two. */
  private final Queue<Cached> clock = new ArrayDeque<>();
  private long usedBytes;

  MemoryCache(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  public long capacityBytes() {
    return capacityBytes;
  }

  public <T extends Value> @Nullable T find(BlockRef block, Class<T> type) {
    Cached cached = values.get(block);
    if (cached == null) {
      return null;
    }
    if (!cached.referenced) {
      cached.referenced = true;
    }
    return type.cast(cached.value);
  }

  /** Loads and caches a block that {@link #find} missed. It may wait for another thread's load. */
  public <T extends Value> T load(BlockRef block, Class<T> type, Loader<T> loader) throws StorageException {
    FutureTask<Value> own = new FutureTask<>(() -> add(block, loader.load()));
    FutureTask<Value> running = loading.putIfAbsent(block, own);
    if (running != null) {
      return type.cast(Tasks.await(running));
    }
    own.run();
    loading.remove(block, own);
    return type.cast(Tasks.await(own));
  }

  /** Returns the value. */
  public synchronized <T extends Value> T add(BlockRef block, T value) {
    Cached added = new Cached(block, value);
    if (values.putIfAbsent(block, added) == null) {
      usedBytes += ENTRY_BYTES + value.heapBytes();
      evict();
      if (usedBytes > capacityBytes) {
        remove(added);
      } else {
        clock.add(added);
      }
    }
    return value;
  }

  private void evict() {
    for (int chances = clock.size(); usedBytes > capacityBytes && !clock.isEmpty(); chances--) {
      Cached oldest = clock.remove();
      if (oldest.referenced && chances > 0) {
        oldest.referenced = false;
        clock.add(oldest);
      } else {
        remove(oldest);
      }
    }
  }

  private void remove(Cached cached) {
    values.remove(cached.block);
    usedBytes -= ENTRY_BYTES + cached.value.heapBytes();
  }
}
