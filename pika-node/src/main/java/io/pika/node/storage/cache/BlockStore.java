package io.pika.node.storage.cache;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.ObjectStoreException;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The object store as tables use it: data is cached on write and on read, and verified wherever it comes from. Thread-safe. */
public final class BlockStore {
  private static final long DEFAULT_MEMORY_BYTES = 8 << 20;

  private interface Request<T> {
    T send() throws ObjectStoreException;
  }

  private record Shared(MemoryCache indexPages, MemoryCache chunks, Executor prefetch,
      Map<Integer, TableUsage> tables) {}

  private final ObjectStore objects;
  private final DiskCache cache;
  private final Shared shared;
  private final TableUsage usage;

  /** Has small memory caches, and makes every request on the caller's thread. */
  public BlockStore(ObjectStore objects, DiskCache cache) {
    this(objects, cache, DEFAULT_MEMORY_BYTES, Runnable::run);
  }

  /**
   * @param memoryBytes heap for index pages and decoded chunks
   * @param prefetch runs the parallel requests of one read, at most one for each layer
   */
  public BlockStore(ObjectStore objects, DiskCache cache, long memoryBytes, Executor prefetch) {
    this(objects, cache, new Shared(new MemoryCache(memoryBytes / 3 * 2), new MemoryCache(memoryBytes / 3),
        prefetch, new ConcurrentHashMap<>()), new TableUsage());
  }

  private BlockStore(ObjectStore objects, DiskCache cache, Shared shared, TableUsage usage) {
    this.objects = objects;
    this.cache = cache;
    this.shared = shared;
    this.usage = usage;
  }

  /** A view with the same caches whose work is counted for a table. */
  public BlockStore forTable(int table) {
    return new BlockStore(objects, cache, shared,
        shared.tables().computeIfAbsent(table, absent -> new TableUsage()));
  }

  public void forgetTable(int table) {
    shared.tables().remove(table);
  }

  /** A live view, by table id. */
  public Map<Integer, TableUsage> usage() {
    return Collections.unmodifiableMap(shared.tables());
  }

  public MemoryCache indexPages() {
    return shared.indexPages();
  }

  public MemoryCache chunks() {
    return shared.chunks();
  }

  /** Whether a chunk can probably be read without a request. */
  public boolean isCached(BlockRef chunk) {
    return cache.contains(chunk.getObject(), chunk.getOffset())
        || chunks().find(chunk, MemoryCache.Value.class) != null;
  }

  /** Counts a read that {@link #chunks} served. */
  public void countHit() {
    usage.hits.increment();
  }

  /** Runs reads in parallel to fill the caches. It ignores damage, which is reported to the reader that needs the block. */
  public void prefetch(List<Callable<?>> reads) throws StorageException {
    List<FutureTask<?>> tasks = new ArrayList<>();
    reads.forEach(read -> tasks.add(new FutureTask<>(read)));
    tasks.forEach(shared.prefetch()::execute);
    for (FutureTask<?> task : tasks) {
      try {
        Tasks.await(task);
      } catch (StorageException e) {
        if (e.kind() != StorageException.Kind.BROKEN) {
          throw e;
        }
      }
    }
  }

  public String location() {
    return objects.location();
  }

  public Spool newSpool() {
    return cache.newSpool();
  }

  public BlockReader newReader() {
    return new BlockReader(this, cache, usage);
  }

  /** Uploads a delta or pack. Its name is unique, so an existing object can only be an earlier attempt of this request. */
  public void upload(String object, ByteBuffer content) throws StorageException {
    put(object, content);
    cache.write(object, 0, content, Access.SCAN, usage);
  }

  private boolean put(String object, ByteBuffer content) throws StorageException {
    boolean created = send(usage.puts, () -> objects.putIfAbsent(object, content));
    usage.uploadedBytes.add(content.remaining());
    return created;
  }

  /** Appends a block's raw content. */
  public void read(Block type, BlockRef block, Spool out) throws StorageException {
    read(type, block, Access.SCAN, out);
  }

  public void read(Block type, BlockRef block, Access access, Spool out) throws StorageException {
    newReader().read(type, block, BlockReader.Range.of(block), access, out);
  }

  ByteBuffer download(String object, long offset, int length) throws StorageException {
    try {
      return get(object, offset, length);
    } catch (ObjectStoreException e) {
      throw translate(e);
    }
  }

  private ByteBuffer get(String object, long offset, int length) throws ObjectStoreException {
    usage.gets.increment();
    byte[] bytes = objects.get(object, offset, length);
    usage.downloadedBytes.add(bytes.length);
    return ByteBuffer.wrap(bytes);
  }

  /** Writes an object of one block, bypassing the cache. Returns false if the name is taken. */
  public boolean putMessage(Block type, String object, MessageLite message) throws StorageException {
    try (Spool stored = newSpool()) {
      type.encode(ByteBuffer.wrap(message.toByteArray()), object, stored);
      return put(object, stored.content());
    }
  }

  public <T> T readMessage(Block type, String object, Parser<T> parser) throws StorageException {
    try {
      return type.parse(downloadBlock(type, object), object, parser);
    } catch (ObjectStoreException e) {
      throw translate(e);
    }
  }

  private ByteString downloadBlock(Block type, String object) throws StorageException, ObjectStoreException {
    try (Spool stored = newSpool(); Spool raw = newSpool()) {
      for (long at = 0; stored.size() == at; at += BlockReader.MAX_GET_BYTES) {
        stored.write(get(object, at, BlockReader.MAX_GET_BYTES));
      }
      type.decode(stored.content(), object, raw);
      return ByteString.copyFrom(raw.content());
    }
  }

  /** Empty if there is no such object. */
  public <T> Optional<T> findMessage(Block type, String object, Parser<T> parser) throws StorageException {
    try {
      return Optional.of(type.parse(downloadBlock(type, object), object, parser));
    } catch (ObjectStoreException e) {
      if (e.kind() == ObjectStoreException.Kind.NOT_FOUND) {
        return Optional.empty();
      }
      throw translate(e);
    }
  }

  public boolean putManifest(String object, Manifest manifest) throws StorageException {
    return putMessage(Block.MANIFEST, object, manifest);
  }

  public Manifest readManifest(String object) throws StorageException {
    return readMessage(Block.MANIFEST, object, Manifest.parser());
  }

  /** Keeps bytes in the disk cache only, as {@code | CRC32C u32 | bytes |}. The name must not be an object's key. */
  public void putLocal(String name, byte[] bytes) {
    cache.evict(name);
    cache.write(name, 0,
        ByteBuffer.allocate(Integer.BYTES + bytes.length).putInt(checksum(bytes)).put(bytes).flip(),
        Access.POINT, new TableUsage());
  }

  /** Null if the bytes were evicted or damaged. */
  public byte @Nullable [] getLocal(String name) {
    ByteString stored = ByteString.EMPTY;
    byte[] piece;
    while ((piece = cache.read(name, stored.size(), Integer.MAX_VALUE, Access.POINT)) != null) {
      stored = stored.concat(ByteString.copyFrom(piece));
    }
    if (stored.size() < Integer.BYTES) {
      return null;
    }
    byte[] bytes = stored.substring(Integer.BYTES).toByteArray();
    return stored.asReadOnlyByteBuffer().getInt() == checksum(bytes) ? bytes : null;
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  /** Removes an object or local bytes from the disk cache. */
  public void evict(String name) {
    cache.evict(name);
  }

  public List<String> listKeys(String prefix) throws StorageException {
    return send(usage.lists, () -> objects.list(prefix));
  }

  public List<String> listKeys(String prefix, String after, int limit) throws StorageException {
    return send(usage.lists, () -> objects.list(prefix, after, limit));
  }

  public List<String> listDirectories(String prefix) throws StorageException {
    return send(usage.lists, () -> objects.listDirectories(prefix));
  }

  public void delete(String object) throws StorageException {
    cache.evict(object);
    usage.deletes.increment();
    try {
      objects.delete(object);
    } catch (ObjectStoreException e) {
      throw translate(e);
    }
  }

  private static <T> T send(LongAdder counter, Request<T> request) throws StorageException {
    counter.increment();
    try {
      return request.send();
    } catch (ObjectStoreException e) {
      throw translate(e);
    }
  }

  private static StorageException translate(ObjectStoreException e) {
    String message = String.valueOf(e.getMessage());
    return e.kind() == ObjectStoreException.Kind.UNAVAILABLE
        ? StorageException.unavailable(message)
        : StorageException.broken(message);
  }
}
