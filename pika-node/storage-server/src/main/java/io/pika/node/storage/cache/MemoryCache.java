package io.pika.node.storage.cache;

import static java.util.Objects.requireNonNull;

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

  /** One budget for both. Chunks may take a sixth of it, and index pages have all that chunks do not use. */
  record Shares(MemoryCache indexPages, MemoryCache chunks) {
    static Shares of(long bytes) {
      MemoryCache indexPages = new MemoryCache(bytes, null);
      return new Shares(indexPages, new MemoryCache(bytes / 6, indexPages));
    }
  }

  /** A block's place in the cache, which spares its holder the next lookup. It does not keep an evicted block on the heap. */
  public static final class Handle {
    public static final int BYTES = 24;

    /** Both are null after the eviction. The cache's monitor guards the block. */
    private @Nullable BlockRef block;
    private volatile @Nullable Value value;
    /** Used since eviction last passed it. A hint, so races are harmless. */
    private boolean referenced;

    private Handle(BlockRef block, Value value) {
      this.block = block;
      this.value = value;
    }

    /** Null if the block has been evicted. */
    public <T extends Value> @Nullable T get(Class<T> type) {
      if (!referenced) {
        referenced = true;
      }
      return type.cast(value);
    }
  }

  /** For the key without the characters of its name, the handle, the map's node, and the places in the map and the queue. */
  private static final int ENTRY_BYTES = 176;

  /** The cache whose capacity shrinks by what this one holds. */
  private final @Nullable MemoryCache lender;
  private final Map<BlockRef, Handle> values = new ConcurrentHashMap<>();
  private final Map<BlockRef, FutureTask<Value>> loading = new ConcurrentHashMap<>();
  /** The monitor guards these three. */
  private final Queue<Handle> clock = new ArrayDeque<>();
  private long capacityBytes;
  private long usedBytes;

  private MemoryCache(long capacityBytes, @Nullable MemoryCache lender) {
    this.capacityBytes = capacityBytes;
    this.lender = lender;
  }

  public synchronized long capacityBytes() {
    return capacityBytes;
  }

  public synchronized long usedBytes() {
    return usedBytes;
  }

  public <T extends Value> @Nullable T find(BlockRef block, Class<T> type) {
    Handle handle = values.get(block);
    return handle == null ? null : handle.get(type);
  }

  /** Null if the block is not cached. */
  public @Nullable Handle handle(BlockRef block) {
    return values.get(block);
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

  /** Returns the value. One that exceeds the capacity is not kept, and evicts nothing. */
  public synchronized <T extends Value> T add(BlockRef block, T value) {
    Handle added = new Handle(block, value);
    if (bytesOf(block, value) <= capacityBytes && values.putIfAbsent(block, added) == null) {
      long before = usedBytes;
      usedBytes += bytesOf(block, value);
      evict();
      clock.add(added);
      if (lender != null) {
        lender.lend(usedBytes - before);
      }
    }
    return value;
  }

  private synchronized void lend(long bytes) {
    capacityBytes -= bytes;
    evict();
  }

  private void evict() {
    for (int chances = clock.size(); usedBytes > capacityBytes && !clock.isEmpty(); chances--) {
      Handle oldest = clock.remove();
      if (oldest.referenced && chances > 0) {
        oldest.referenced = false;
        clock.add(oldest);
      } else {
        remove(oldest);
      }
    }
  }

  private void remove(Handle handle) {
    BlockRef block = requireNonNull(handle.block);
    values.remove(block);
    usedBytes -= bytesOf(block, requireNonNull(handle.value));
    handle.block = null;
    handle.value = null;
  }

  private static long bytesOf(BlockRef block, Value value) {
    return (long) ENTRY_BYTES + block.getObject().length() + value.heapBytes();
  }
}
