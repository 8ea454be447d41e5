package io.pika.node.storage.cache;

import io.pika.core.disk.FreeSpace;
import io.pika.node.storage.cache.CacheFile.Extent;
import io.pika.node.storage.cache.CacheIndex.Lane;
import io.pika.node.storage.cache.CacheIndex.Place;
import io.pika.node.storage.cache.CacheIndex.Reservation;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.BufferPool;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.format.Spool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Byte ranges of objects in {@linkplain CacheFile files} that outlast the process. A table's downloads are appended to shared files, and an
 * upload has its own. Temporary files count against the same capacity and evict cached data. It gives up its files when the disk is short
 * of space.
 *
 * <p>It is best effort: a file that is missing or cannot be written is a miss, and readers verify what they get. It discards the files of
 * another store, so it never hides a changed object-store setting. Thread-safe.
 */
public final class DiskCache {
  /** Earlier releases delete such files when they start, so a downgrade leaves none behind. */
  private static final String SUFFIX = ".page";
  private static final long MAX_INDEX_BYTES = Runtime.getRuntime().maxMemory() / 16;
  private static final long MAX_RECOVERY_WAIT_MS = 2000;
  private static final Logger LOG = LoggerFactory.getLogger(DiskCache.class);

  /** Where the cache is, seen from the object store. */
  public enum Placement {
    APART,
    /** The store is a directory on this machine, so copies of its objects would only double the space that they take. */
    BESIDE_STORE
  }

  /**
   * How the files of an earlier process are taken over.
   *
   * @param store identifies where the objects come from. Files that were written with another identity are deleted
   * @param executor reads the files; an interrupt stops it
   */
  public record Recovery(String store, Executor executor) {
    private static final Recovery AT_ONCE = new Recovery("", Runnable::run);
  }

  private final Path directory;
  private final OpenFiles files;
  private final CacheIndex index;
  private final long store;
  /** Starts the names of this process's files, which sort by age. */
  private final String namePrefix = HexFormat.of().toHexDigits(System.currentTimeMillis()) + "-"
      + HexFormat.of().toHexDigits(UUID.randomUUID().hashCode()) + "-";
  private final AtomicLong fileCount = new AtomicLong();
  /** Completes when the earlier files are indexed, or when misses have waited long enough for that. */
  private final CompletableFuture<Boolean> recovered = new CompletableFuture<>();
  private final Placement placement;
  private final LongSupplier freeSpace;
  private final BufferPool buffers;
  /** Takes the place of long-lived temporary files on a full disk. */
  private final BufferPool fallback;
  /** Of the disk, as of the last write or sweep. */
  private volatile long freeBytes = Long.MAX_VALUE;
  /** Evicted files. The thread that evicts deletes them once it has left the index's monitor. */
  private final Queue<String> obsolete = new ConcurrentLinkedQueue<>();
  private final Consumer<Path> deleter;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /** Assumes that the disk has room. */
  public DiskCache(Path directory, long capacityBytes) {
    this(directory, capacityBytes, DiskCache::delete);
  }

  /** Recovers on the caller's thread. */
  public DiskCache(OpenFiles files, long capacityBytes, Placement placement, LongSupplier freeSpace) {
    this(files, capacityBytes, placement, freeSpace, Recovery.AT_ONCE);
  }

  /** Has the directory of these files, which stay the caller's. */
  public DiskCache(OpenFiles files, long capacityBytes, Placement placement, LongSupplier freeSpace,
      Recovery recovery) {
    this(files, capacityBytes, placement, freeSpace, recovery, DiskCache::delete);
  }

  DiskCache(Path directory, long capacityBytes, Consumer<Path> deleter) {
    this(OpenFiles.keepingNone(directory), capacityBytes, Placement.APART, () -> Long.MAX_VALUE,
        Recovery.AT_ONCE, deleter);
  }

  private DiskCache(OpenFiles files, long capacityBytes, Placement placement, LongSupplier freeSpace,
      Recovery recovery, Consumer<Path> deleter) {
    this.placement = placement;
    this.freeSpace = freeSpace;
    this.deleter = deleter;
    this.files = files;
    this.directory = files.directory();
    this.index = new CacheIndex(capacityBytes, MAX_INDEX_BYTES, obsolete::add);
    this.store = CacheFile.hash(recovery.store());
    this.buffers = new BufferPool(Math.min(capacityBytes, Runtime.getRuntime().maxMemory()) / 8);
    this.fallback = new BufferPool(Math.min(capacityBytes, Runtime.getRuntime().maxMemory()) / 8);
    var _ = recovered.completeOnTimeout(false, MAX_RECOVERY_WAIT_MS, TimeUnit.MILLISECONDS);
    recovery.executor().execute(this::recover);
  }

  /** The newest files come first: they stay if the cache has become smaller, and replace the extents that were found damaged. */
  private void recover() {
    for (String name : earlierFiles()) {
      if (Thread.currentThread().isInterrupted()) {
        break;
      }
      usableContents(name).ifPresentOrElse(index::recover, () -> obsolete.add(name));
      deleteObsolete();
    }
    recovered.complete(true);
  }

  private List<String> earlierFiles() {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(Files.createDirectories(directory),
        "*{" + SUFFIX + ",.spool}")) {
      found.forEach(path -> names.add(String.valueOf(path.getFileName())));
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("Cannot list the storage cache {}: {}", directory, e.toString());
    }
    return names.stream().filter(name -> !name.startsWith(namePrefix)).sorted(Comparator.reverseOrder())
        .toList();
  }

  /** Bytes of no table are not kept: local ones can change, and no reference has their checksum. */
  private Optional<CacheFile.Contents> usableContents(String name) {
    try {
      return CacheFile.read(directory, name).filter(found -> name.endsWith(SUFFIX)
          && found.file().store() == store && found.file().table() != TableUsage.NO_TABLE);
    } catch (IOException e) {
      LOG.debug("Cannot read cache file {}", directory.resolve(name), e);
      return Optional.empty();
    }
  }

  /** Its file is never refused, even with nothing left to evict: a record larger than the cache must still be uploaded. */
  Spool newSpool() {
    return new Spool(directory, this::charge, buffers);
  }

  Spool newUnpooledSpool() {
    return new Spool(directory, this::charge, isDiskFull() ? fallback : BufferPool.NONE);
  }

  /** The free space of the disk. It may block. */
  long measure() {
    long bytes = freeSpace.getAsLong();
    freeBytes = bytes;
    return bytes;
  }

  boolean isDiskFull() { return measure() < FreeSpace.FOR_RECORDS; }

  boolean isBesideStore() { return placement == Placement.BESIDE_STORE; }

  /** Whether tables refuse writes until the store shrinks. Never blocks. */
  boolean isStoreNearlyFull() {
    return isBesideStore() && freeBytes < FreeSpace.FOR_WRITES;
  }

  /** Never blocks. */
  long storeRoomBytes() {
    return isBesideStore()
        ? Math.max(FreeSpace.SMALL_OBJECT_BYTES, freeBytes - FreeSpace.FOR_OBJECTS)
        : Long.MAX_VALUE;
  }

  /** Frees idle buffers, and as many files as the disk is short of. */
  void sweep() {
    buffers.sweep();
    fallback.sweep();
    files.sweep();
    long missingBytes = FreeSpace.FOR_CACHES - measure();
    if (missingBytes > 0) {
      index.evictOldest(missingBytes);
      deleteObsolete();
    }
  }

  /** The cached bytes from an offset on, which may be fewer than asked for. Null on a miss. */
  byte @Nullable [] read(String object, long offset, int maxLength, Access access, ReadMode mode) {
    long key = CacheFile.hash(object);
    boolean waits = mode == ReadMode.BLOCKING && !recovered.isDone();
    Place place = index.touch(key, offset, access);
    if (place == null && waits) {
      boolean _ = recovered.join();
      place = index.touch(key, offset, access);
    }
    if (place != null) {
      Extent extent = place.extent();
      String name = place.segment().file.name();
      byte[] bytes = files.read(name, extent.position() + offset - extent.offset(),
          (int) Math.min(maxLength, extent.end() - offset), mode);
      if (bytes != null) {
        hits.increment();
        return bytes;
      }
      LOG.debug("Cannot read cache file {}", directory.resolve(name));
      index.remove(place.segment());
      deleteObsolete();
    }
    if (mode == ReadMode.BLOCKING) {
      misses.increment();
    }
    return null;
  }

  boolean contains(String object, long offset) {
    return index.overlapping(CacheFile.hash(object), offset, offset + 1) != null;
  }

  /** What to download for a range. A cache that is large for the heap takes whole pages, or its index would fill before its files. */
  BlockReader.Range widen(BlockReader.Range range) {
    long page = index.pageBytes();
    BlockReader.Range pages = new BlockReader.Range(range.from() / page * page,
        Math.ceilDiv(range.to(), page) * page);
    return pages.to() - pages.from() <= BlockReader.MAX_GET_BYTES ? pages : range;
  }

  /** Caches the parts of a downloaded range that are not cached yet. */
  void write(String object, long offset, ByteBuffer content, Access access, TableUsage owner) {
    write(object, offset, content, access, owner.table,
        new Lane(owner.table, ObjectName.prefixOf(object), access.isHot()));
  }

  /** Caches a new object in files of its own, which are deleted with it. */
  void writeWhole(String object, ByteBuffer content, Access access, TableUsage owner) {
    write(object, 0, content, access, owner.table, null);
  }

  private void write(String object, long offset, ByteBuffer content, Access access, int table,
      @Nullable Lane lane) {
    long limit = offset + content.limit();
    if (limit > Integer.MAX_VALUE || measure() < FreeSpace.FOR_CACHES) {
      return;
    }
    long key = CacheFile.hash(object);
    for (long at = offset; at < limit;) {
      long end = Math.min(limit, at + index.maxFileBytes());
      Place cached = index.overlapping(key, at, end);
      int length = (int) ((cached == null ? end : cached.extent().offset()) - at);
      Reservation room = length > 0
          ? index.reserve(new Extent(key, (int) at, length, 0), access, lane, slots -> newFile(table, slots))
          : null;
      deleteObsolete();
      if (room != null) {
        fill(room, content.slice((int) (at - offset), length));
      }
      at = cached == null ? end : cached.extent().end();
    }
  }

  private CacheFile newFile(int table, int slots) {
    return new CacheFile(namePrefix + HexFormat.of().toHexDigits(fileCount.incrementAndGet(), 10) + SUFFIX,
        store, table, slots);
  }

  private void fill(Reservation room, ByteBuffer content) {
    CacheFile file = room.segment().file;
    try {
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(directory);
      }
      file.write(directory, room.slot(), room.extent(), content);
      index.commit(room);
    } catch (IOException e) {
      LOG.debug("Cannot write cache file {}", directory.resolve(file.name()), e);
      index.abort(room);
    }
    deleteObsolete();
  }

  private void charge(long bytes) {
    index.chargeTemporary(bytes);
    deleteObsolete();
  }

  /** A file that it shares with other objects is deleted once most of its bytes are evicted. */
  void evict(String object) {
    index.evict(CacheFile.hash(object));
    deleteObsolete();
  }

  private void deleteObsolete() {
    for (String name = obsolete.poll(); name != null; name = obsolete.poll()) {
      deleter.accept(directory.resolve(name));
      files.forget(name);
    }
  }

  private static void delete(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.debug("Cannot delete cache file {}", path, e);
    }
  }

  /** Counts a table's use, starting with the bytes that are cached for it already. */
  TableUsage newUsage(int table) {
    return new TableUsage(table, () -> index.bytesOf(table));
  }

  /** Cached data and temporary files. */
  public long usedBytes() {
    return index.usedBytes();
  }

  public long hits() {
    return hits.sum();
  }

  public long misses() {
    return misses.sum();
  }
}
