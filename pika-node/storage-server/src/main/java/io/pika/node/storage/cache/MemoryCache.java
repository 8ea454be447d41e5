package io.pika.node.storage.cache;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/** Decoded blocks on the heap, evicted in LRU order. Concurrent misses of one block share a load. Thread-safe. */
public final class MemoryCache {
  /** An immutable decoded block. */
  public interface Value {
    int heapBytes();
  }

  public interface Loader<T> {
    T load() throws StorageException;
  }

  /** For the key and the map's node. */
  private static final int ENTRY_BYTES = 256;

  private final long capacityBytes;
  private final LinkedHashMap<BlockRef, Value> values = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<BlockRef, FutureTask<Value>> loading = new ConcurrentHashMap<>();
  private long usedBytes;

  MemoryCache(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  public long capacityBytes() {
    return capacityBytes;
  }

  public synchronized <T extends Value> @Nullable T find(BlockRef block, Class<T> type) {
    return type.cast(values.get(block));
  }

  /** Loads and caches a block that {@link #find} missed. */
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

  private synchronized Value add(BlockRef block, Value value) {
    if (values.putIfAbsent(block, value) == null) {
      usedBytes += ENTRY_BYTES + value.heapBytes();
    }
    while (usedBytes > capacityBytes) {
      usedBytes -= ENTRY_BYTES + values.pollFirstEntry().getValue().heapBytes();
    }
    return value;
  }
}
