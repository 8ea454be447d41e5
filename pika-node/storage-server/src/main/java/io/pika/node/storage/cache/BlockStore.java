package io.pika.node.storage.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.encryption.KeySource;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.codec.BlockCodecs;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.format.Spool;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The object store as tables use it: data is cached on write and on read, and verified wherever it comes from. Thread-safe. */
public final class BlockStore {
  private static final Logger LOG = LoggerFactory.getLogger(BlockStore.class);
  private static final long DEFAULT_MEMORY_BYTES = 8 << 20;
  private static final int MAX_REMEMBERED_COPIES = 4096;
  /** An object has one copy for each cluster in a chain of standbys. */
  private static final int MAX_COPIES_PER_OBJECT = 16;

  private interface Request<T> {
    T send() throws ObjectStoreException;
  }

  /** The copies are keyed by their originals, which were found missing. */
  private record Shared(ObjectStore objects, DiskCache cache, MemoryCache.Shares memory,
      Executor prefetch,
      Map<Integer, TableUsage> tables, Cache<String, String> copies, @Nullable OpenFiles storeFiles) {}

  private final ObjectStore objects;
  private final DiskCache cache;
  private final Shared shared;
  private final BlockFormats formats;
  private final BooleanSupplier isReplica;
  private final TableUsage usage;
  /** The table whose key encrypts new blocks. */
  private final int table;
  private final ReadMode mode;

  /** Has small memory caches, and makes every request on the caller's thread. */
  public BlockStore(ObjectStore objects, DiskCache cache) {
    this(objects, cache, DEFAULT_MEMORY_BYTES, Runnable::run);
  }

  /** Reads everything through the disk cache. */
  public BlockStore(ObjectStore objects, DiskCache cache, long memoryBytes, Executor prefetch) {
    this(objects, cache, memoryBytes, prefetch, null);
  }

  /**
   * Writes the newest format, without encryption.
   *
   * @param memoryBytes heap for index pages and decoded chunks
   * @param prefetch runs the parallel requests of one read, at most one for each layer
   * @param storeFiles the store's own files if it is a local directory. They are then read in place, and never copied to the disk cache
   */
  public BlockStore(ObjectStore objects, DiskCache cache, long memoryBytes, Executor prefetch,
      @Nullable OpenFiles storeFiles) {
    this(new Shared(objects, cache, MemoryCache.Shares.of(memoryBytes),
        prefetch, new ConcurrentHashMap<>(),
        Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_REMEMBERED_COPIES).build(), storeFiles),
        new BlockFormats(KeySource.NONE, () -> FeatureLevel.MAX, new BlockCodecs(), cache::newSpool),
        () -> false, new TableUsage(), TableUsage.NO_TABLE, ReadMode.BLOCKING);
  }

  private BlockStore(Shared shared, BlockFormats formats, BooleanSupplier isReplica, TableUsage usage,
      int table, ReadMode mode) {
    this.objects = shared.objects();
    this.cache = shared.cache();
    this.shared = shared;
    this.formats = formats;
    this.isReplica = isReplica;
    this.usage = usage;
    this.table = table;
    this.mode = mode;
  }

  /** A view that decrypts. While encryption is on, only the view of a table can write anything but {@link #putUnencrypted}. */
  public BlockStore withKeys(KeySource keys) {
    return new BlockStore(shared,
        new BlockFormats(keys, formats.featureLevel(), formats.codecs(), formats.spools()), isReplica, usage,
        table, mode);
  }

  /** A view that writes only what the cluster's feature level allows. */
  public BlockStore atLevel(IntSupplier featureLevel) {
    return new BlockStore(shared, new BlockFormats(keys(), featureLevel, formats.codecs(), formats.spools()),
        isReplica, usage, table, mode);
  }

  /** A view that knows when this cluster is a standby. */
  public BlockStore replicaWhile(BooleanSupplier isStandby) {
    return new BlockStore(shared, formats, isStandby, usage, table, mode);
  }

  /** A view whose {@linkplain #newReader readers} wait only as far as a mode allows. */
  public BlockStore reading(ReadMode other) {
    return new BlockStore(shared, formats, isReplica, usage, table, other);
  }

  public ReadMode mode() {
    return mode;
  }

  /** Whether new chunks consist of key blocks and value blocks. */
  public boolean writesSections() {
    return formats.writesSegments();
  }

  /** Whether the objects of other clusters are being replicated into this store, late and in any order. */
  public boolean isReplica() {
    return isReplica.getAsBoolean();
  }

  public KeySource keys() {
    return formats.keys();
  }

  /** A view with the same caches that encrypts with a table's key, and whose work is counted for that table. */
  public BlockStore forTable(int id) {
    return new BlockStore(shared, formats, isReplica,
        shared.tables().computeIfAbsent(id, cache::newUsage), id, mode);
  }

  /** Like {@link #forTable}, but keeps no state for the table. */
  public BlockStore encryptingFor(int id) {
    return new BlockStore(shared, formats, isReplica, usage, id, mode);
  }

  /** Appends a block to the content of an object, encrypted if encryption is on. */
  public BlockRef encode(Block type, ByteBuffer raw, String object, Spool out) throws StorageException {
    return formats.encode(table, type, raw, object, out);
  }

  public void forgetTable(int table) {
    shared.tables().remove(table);
  }

  /** A live view, by table id. */
  public Map<Integer, TableUsage> usage() {
    return Collections.unmodifiableMap(shared.tables());
  }

  public MemoryCache indexPages() {
    return shared.memory().indexPages();
  }

  public MemoryCache chunks() {
    return shared.memory().chunks();
  }

  /** Whether a chunk can probably be read without a request. */
  public boolean isCached(BlockRef chunk) {
    return shared.storeFiles() != null || cache.contains(chunk.getObject(), chunk.getOffset())
        || chunks().find(chunk, MemoryCache.Value.class) != null;
  }

  /** Counts a read that {@link #chunks} served. */
  public void countHit() {
    usage.hits.increment();
  }

  /** Runs reads in parallel to fill the caches. It ignores damage, which is reported to the reader that needs the block. */
  public void prefetch(List<Callable<?>> reads) throws StorageException {
    if (mode != ReadMode.BLOCKING) {
      return;
    }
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

  /** For content that stays for long, and would keep a pooled buffer from uploads and folds. */
  public Spool newUnpooledSpool() {
    return cache.newUnpooledSpool();
  }

  /** Whether temporary files would probably fail. */
  public boolean isDiskFull() {
    return cache.isDiskFull();
  }

  /** Whether the store is on this machine's disk, and that is so full that tables accept only deletes. Never blocks. */
  public boolean isStoreNearlyFull() {
    return cache.isStoreNearlyFull();
  }

  /** The bytes that the store can still take; the maximum unless it is on this machine's disk. Never blocks. */
  public long storeRoomBytes() {
    return cache.storeRoomBytes();
  }

  /** Frees idle buffers, and cached data if the disk is short of space. Call it about once a second. */
  public void sweep() {
    cache.sweep();
    if (shared.storeFiles() != null) {
      shared.storeFiles().sweep();
    }
  }

  public BlockReader newReader() {
    return new BlockReader(this, formats, cache, usage);
  }

  /** Whether the disk cache may hold the store's objects. */
  boolean cachesObjects() {
    return shared.storeFiles() == null;
  }

  /** The start of a range from the store's own file. Null if there is no such file here, which a download then explains. */
  byte @Nullable [] readInPlace(String object, long offset, int maxLength, ReadMode waits) {
    OpenFiles files = shared.storeFiles();
    return files == null
        ? null
        : files.read(Objects.requireNonNullElse(shared.copies().getIfPresent(object), object), offset,
            maxLength, waits);
  }

  /** Uploads a delta or pack. Its name is unique, so an existing object can only be an earlier attempt of this request. */
  public void upload(String object, ByteBuffer content) throws StorageException {
    put(object, content);
    if (cache.isBesideStore()) {
      // Whether this upload is folded at once depends on the space that is left.
      long _ = cache.measure();
    } else if (cachesObjects()) {
      cache.writeWhole(object, content, Access.SCAN, usage);
    }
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

  /** Reads from a standby's copy if the object itself is gone. */
  ByteBuffer download(String object, long offset, int length) throws StorageException {
    String known = shared.copies().getIfPresent(object);
    Optional<ByteBuffer> bytes = known == null ? Optional.empty() : find(known, offset, length);
    try {
      return bytes.isPresent() ? bytes.get() : get(object, offset, length);
    } catch (ObjectStoreException e) {
      if (e.kind() != ObjectStoreException.Kind.NOT_FOUND) {
        throw StorageException.of(e);
      }
      return downloadCopy(object, offset, length).orElseThrow(() -> StorageException.of(e));
    }
  }

  private Optional<ByteBuffer> downloadCopy(String object, long offset, int length) throws StorageException {
    String stem = CopyName.stem(object);
    for (String key : listKeys(ObjectName.prefixOf(object) + CopyName.DIRECTORY, stem,
        MAX_COPIES_PER_OBJECT)) {
      Optional<ByteBuffer> bytes = key.startsWith(stem + ".") ? find(key, offset, length) : Optional.empty();
      if (bytes.isPresent()) {
        shared.copies().put(object, key);
        return bytes;
      }
    }
    return Optional.empty();
  }

  private Optional<ByteBuffer> find(String object, long offset, int length) throws StorageException {
    try {
      return Optional.of(get(object, offset, length));
    } catch (ObjectStoreException e) {
      if (e.kind() == ObjectStoreException.Kind.NOT_FOUND) {
        return Optional.empty();
      }
      throw StorageException.of(e);
    }
  }

  /** Copies a pack or delta unchanged, bypassing the cache. Fails if it has fewer bytes than that. */
  public void copy(CopyName name, long minBytes) throws StorageException {
    try (Spool content = newSpool()) {
      download(name.original(), minBytes, content);
      put(name.key(), content.content());
    }
  }

  /** Reads a whole object into an empty spool, bypassing the cache. Fails if it has fewer bytes than that. */
  public void download(String object, long minBytes, Spool content) throws StorageException {
    for (long at = 0; content.size() == at; at += BlockReader.MAX_GET_BYTES) {
      content.write(download(object, at, BlockReader.MAX_GET_BYTES));
    }
    if (content.size() < minBytes) {
      throw Block.damaged(object, "it is shorter than its manifest says");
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
      encode(type, ByteBuffer.wrap(message.toByteArray()), object, stored);
      return put(object, stored.content());
    }
  }

  /** Like {@link #putMessage}, for bookkeeping without user data that must stay readable after a key is destroyed. */
  public boolean putUnencrypted(Block type, String object, MessageLite message) throws StorageException {
    try (Spool stored = newSpool()) {
      type.encode(ByteBuffer.wrap(message.toByteArray()), object, stored);
      return put(object, stored.content());
    }
  }

  public <T> T readMessage(Block type, String object, Parser<T> parser) throws StorageException {
    try {
      return type.parse(downloadBlock(type, object), object, parser);
    } catch (ObjectStoreException e) {
      throw StorageException.of(e);
    }
  }

  private ByteString downloadBlock(Block type, String object) throws StorageException, ObjectStoreException {
    try (Spool stored = newSpool(); Spool raw = newSpool()) {
      for (long at = 0; stored.size() == at; at += BlockReader.MAX_GET_BYTES) {
        stored.write(get(object, at, BlockReader.MAX_GET_BYTES));
      }
      formats.decodeMessage(type, stored.content(), object, raw);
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
      throw StorageException.of(e);
    }
  }

  /** Adds the table's keyring to those that the manifest lists. */
  public boolean putManifest(String object, Manifest manifest) throws StorageException {
    Manifest.Builder stored = manifest.toBuilder();
    keys().forWriting(table).map(key -> key.id().keyring().toString())
        .filter(id -> !manifest.getKeyringsList().contains(id)).ifPresent(stored::addKeyrings);
    return putMessage(Block.MANIFEST, object, stored.build());
  }

  public Manifest readManifest(String object) throws StorageException {
    return readMessage(Block.MANIFEST, object, Manifest.parser());
  }

  /** Keeps bytes in the disk cache only, until a restart, unless they cannot be encrypted now. The name must not be an object's key. */
  public void putLocal(String name, byte[] bytes) {
    cache.evict(name);
    try (Spool stored = newSpool()) {
      encode(Block.LOCAL, ByteBuffer.wrap(bytes), name, stored);
      cache.writeWhole(name, stored.content(), Access.POINT, new TableUsage());
    } catch (StorageException | UncheckedIOException e) {
      LOG.debug("{} was not saved", name, e);
    }
  }

  /** Null if the bytes were evicted or damaged. */
  public byte @Nullable [] getLocal(String name) {
    ByteString stored = ByteString.EMPTY;
    byte[] piece;
    while ((piece = cache.read(name, stored.size(), Integer.MAX_VALUE, Access.POINT,
        ReadMode.BLOCKING)) != null) {
      stored = stored.concat(ByteString.copyFrom(piece));
    }
    try (Spool raw = newSpool()) {
      formats.decodeMessage(Block.LOCAL, stored.asReadOnlyByteBuffer(), name, raw);
      return ByteString.copyFrom(raw.content()).toByteArray();
    } catch (StorageException | UncheckedIOException unreadable) {
      return null;
    }
  }

  /** Removes an object or local bytes from the disk cache, and closes the object's file. */
  public void evict(String name) {
    cache.evict(name);
    if (shared.storeFiles() != null) {
      shared.storeFiles().forget(name);
    }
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
    evict(object);
    usage.deletes.increment();
    try {
      objects.delete(object);
    } catch (ObjectStoreException e) {
      throw StorageException.of(e);
    }
  }

  /** Deletes in any order, with few requests. */
  public void deleteAll(List<String> keys) throws StorageException {
    if (!keys.isEmpty()) {
      keys.forEach(this::evict);
      send(usage.deletes, () -> {
        objects.deleteAll(keys);
        return keys;
      });
    }
  }

  /** Starts reading a block on another thread, unless it is cached. The caller closes the result. */
  public BlockFetch fetch(Block type, BlockRef block, long rawBytes) {
    BlockFetch fetch = new BlockFetch(this, type, block, rawBytes);
    if (!cache.contains(block.getObject(), block.getOffset())) {
      shared.prefetch().execute(fetch::run);
    }
    return fetch;
  }

  private static <T> T send(LongAdder counter, Request<T> request) throws StorageException {
    counter.increment();
    try {
      return request.send();
    } catch (ObjectStoreException e) {
      throw StorageException.of(e);
    }
  }

}
