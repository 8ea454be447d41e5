package io.pika.node.storage.cache;

import io.pika.core.disk.FreeSpace;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.BufferPool;
import io.pika.node.storage.format.Spool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Byte ranges of objects, one file each, in a segmented LRU: uploads and scans enter on probation, and lookups join the hot set.
 * Temporary files count against the same capacity and evict cached data. It gives up its files when the disk is short of space.
 *
 * <p>It is best effort: a file that is missing or cannot be written is a miss, and readers verify what they get. It starts empty, so it
 * never hides a changed object-store setting. Thread-safe; no file is touched under the monitor, which heartbeats need on a stalled disk too.
 */
public final class DiskCache {
  private static final int MIN_EXTENT_BYTES = 256 << 10;
  private static final int MAX_EXTENT_BYTES = 2 << 20;
  /** A cache has room for at least this many of its largest extents, unless those are of the smallest size. */
  private static final int MIN_EXTENTS = 512;
  private static final int FILE_SYSTEM_BLOCK_BYTES = 4 << 10;
  /** Bounds the number of files and their index on the heap. */
  private static final long MAX_EXTENTS = Runtime.getRuntime().maxMemory() / 4096;
  private static final Logger LOG = LoggerFactory.getLogger(DiskCache.class);

  /** Where the cache is, seen from the object store. */
  public enum Placement {
    APART,
    /** The store is a directory on this machine, so copies of its objects would only double the space that they take. */
    BESIDE_STORE
  }

  private record Extent(long id, String object, long offset, int length, TableUsage owner) {
    long end() {
      return offset + length;
    }

    long charge() {
      return (long) Math.ceilDiv(length, FILE_SYSTEM_BLOCK_BYTES) * FILE_SYSTEM_BLOCK_BYTES;
    }
  }

  private final Path directory;
  private final OpenFiles files;
  private final long capacityBytes;
  private final Placement placement;
  private final LongSupplier freeSpace;
  private final BufferPool buffers;
  /** Takes the place of long-lived temporary files on a full disk. */
  private final BufferPool fallback;
  /** Of the disk, as of the last write or sweep. */
  private volatile long freeBytes = Long.MAX_VALUE;
  /** The extents of an object by offset. They do not overlap. */
  private final Map<String, NavigableMap<Long, Extent>> objects = new HashMap<>();
  private final SequencedSet<Extent> probation = new LinkedHashSet<>();
  private final SequencedSet<Extent> hot = new LinkedHashSet<>();
  /** Files of evicted extents. The thread that evicts deletes them once it has left the monitor. */
  private final Queue<Path> obsolete = new ConcurrentLinkedQueue<>();
  private final Consumer<Path> deleter;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  /** Of extents, including those being written, and of temporary files. */
  private long usedBytes;
  private long hotBytes;
  private long lastId;

  /** Assumes that the disk has room. */
  public DiskCache(Path directory, long capacityBytes) {
    this(directory, capacityBytes, DiskCache::delete);
  }

  /** Has the directory of these files, which stay the caller's. */
  public DiskCache(OpenFiles files, long capacityBytes, Placement placement, LongSupplier freeSpace) {
    this(files, capacityBytes, placement, freeSpace, DiskCache::delete);
  }

  DiskCache(Path directory, long capacityBytes, Consumer<Path> deleter) {
    this(OpenFiles.keepingNone(directory), capacityBytes, Placement.APART, () -> Long.MAX_VALUE, deleter);
  }

  private DiskCache(OpenFiles files, long capacityBytes, Placement placement, LongSupplier freeSpace,
      Consumer<Path> deleter) {
    this.placement = placement;
    this.freeSpace = freeSpace;
    this.deleter = deleter;
    this.files = files;
    this.directory = files.directory();
    this.capacityBytes = capacityBytes;
    this.buffers = new BufferPool(Math.min(capacityBytes, Runtime.getRuntime().maxMemory()) / 8);
    this.fallback = new BufferPool(Math.min(capacityBytes, Runtime.getRuntime().maxMemory()) / 8);
    try (DirectoryStream<Path> old = Files.newDirectoryStream(Files.createDirectories(directory),
        "*.{page,spool}")) {
      old.forEach(DiskCache::delete);
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("Cannot clear the storage cache {}: {}", directory, e.toString());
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
      evictOldest(missingBytes);
      deleteObsolete();
    }
  }

  private synchronized void evictOldest(long bytes) {
    long targetBytes = usedBytes - bytes;
    while (usedBytes > targetBytes && !(probation.isEmpty() && hot.isEmpty())) {
      remove(probation.isEmpty() ? hot.getFirst() : probation.getFirst());
    }
  }

  /** The cached bytes from an offset on, which may be fewer than asked for. Null on a miss. */
  byte @Nullable [] read(String object, long offset, int maxLength, Access access, ReadMode mode) {
    Extent extent = touch(object, offset, access);
    if (extent != null) {
      byte[] bytes = files.read(name(extent), offset - extent.offset(),
          (int) Math.min(maxLength, extent.end() - offset), mode);
      if (bytes != null) {
        hits.increment();
        return bytes;
      }
      LOG.debug("Cannot read cache file {}", path(extent));
      remove(extent);
      deleteObsolete();
    }
    if (mode == ReadMode.BLOCKING) {
      misses.increment();
    }
    return null;
  }

  private synchronized @Nullable Extent touch(String object, long offset, Access access) {
    Extent extent = overlapping(object, offset, offset + 1);
    if (extent != null && access.fillsCache()) {
      if (hot.contains(extent)) {
        hot.addLast(extent);
      } else if (access == Access.POINT) {
        promote(extent);
      } else {
        probation.addLast(extent);
      }
    }
    return extent;
  }

  boolean contains(String object, long offset) {
    return overlapping(object, offset, offset + 1) != null;
  }

  /** The first extent with a byte in [from, to). */
  private synchronized @Nullable Extent overlapping(String object, long from, long to) {
    NavigableMap<Long, Extent> extents = objects.getOrDefault(object, Collections.emptyNavigableMap());
    Map.Entry<Long, Extent> found = extents.floorEntry(from);
    if (found == null || found.getValue().end() <= from) {
      found = extents.higherEntry(from);
    }
    return found != null && found.getKey() < to ? found.getValue() : null;
  }

  /** The hot set leaves a quarter of the cache to new data and temporary files. */
  private void promote(Extent extent) {
    probation.remove(extent);
    hot.addLast(extent);
    hotBytes += extent.charge();
    while (hotBytes > capacityBytes / 4 * 3 || hot.size() > MAX_EXTENTS / 4 * 3) {
      Extent oldest = hot.removeFirst();
      hotBytes -= oldest.charge();
      probation.addLast(oldest);
    }
  }

  /** Caches the parts of a range that are not cached yet. */
  void write(String object, long offset, ByteBuffer content, Access access, TableUsage owner) {
    if (measure() < FreeSpace.FOR_CACHES) {
      return;
    }
    for (long at = offset; at < offset + content.limit();) {
      long end = Math.min(offset + content.limit(),
          at + Math.clamp(capacityBytes / MIN_EXTENTS, MIN_EXTENT_BYTES, MAX_EXTENT_BYTES));
      Extent cached = overlapping(object, at, end);
      int length = (int) ((cached == null ? end : cached.offset()) - at);
      if (length > 0) {
        write(new Extent(nextId(), object, at, length, owner), content.slice((int) (at - offset), length),
            access);
      }
      at = cached == null ? end : cached.end();
    }
  }

  private void write(Extent extent, ByteBuffer content, Access access) {
    boolean reserved = reserve(extent, access);
    deleteObsolete();
    if (!reserved) {
      return;
    }
    try {
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(directory);
      }
      try (FileChannel file = FileChannel.open(path(extent), StandardOpenOption.CREATE_NEW,
          StandardOpenOption.WRITE)) {
        while (content.hasRemaining()) {
          file.write(content);
        }
      }
      add(extent, access);
    } catch (IOException e) {
      LOG.debug("Cannot write cache file {}", path(extent), e);
      release(extent);
    }
    deleteObsolete();
  }

  private synchronized long nextId() {
    return ++lastId;
  }

  private synchronized boolean reserve(Extent extent, Access access) {
    usedBytes += extent.charge();
    shrink(probation);
    if (access.isHot()) {
      shrink(hot);
    }
    if (usedBytes > capacityBytes) {
      usedBytes -= extent.charge();
      return false;
    }
    return true;
  }

  private void charge(long bytes) {
    synchronized (this) {
      usedBytes += bytes;
      shrink(probation);
      shrink(hot);
    }
    deleteObsolete();
  }

  private void shrink(SequencedSet<Extent> segment) {
    while (!segment.isEmpty() && (usedBytes > capacityBytes || probation.size() + hot.size() > MAX_EXTENTS)) {
      remove(segment.getFirst());
    }
  }

  private synchronized void add(Extent extent, Access access) {
    if (overlapping(extent.object(), extent.offset(), extent.end()) != null) {
      release(extent);
      return;
    }
    objects.computeIfAbsent(extent.object(), absent -> new TreeMap<>()).put(extent.offset(), extent);
    extent.owner().hotBytes.add(extent.length());
    if (access.isHot()) {
      promote(extent);
    } else {
      probation.addLast(extent);
    }
  }

  void evict(String object) {
    synchronized (this) {
      List.copyOf(objects.getOrDefault(object, Collections.emptyNavigableMap()).values())
          .forEach(this::remove);
    }
    deleteObsolete();
  }

  private synchronized void remove(Extent extent) {
    NavigableMap<Long, Extent> extents = objects.get(extent.object());
    if (extents == null || !extents.remove(extent.offset(), extent)) {
      return;
    }
    if (extents.isEmpty()) {
      objects.remove(extent.object());
    }
    if (hot.remove(extent)) {
      hotBytes -= extent.charge();
    }
    probation.remove(extent);
    extent.owner().hotBytes.add(-extent.length());
    release(extent);
  }

  private synchronized void release(Extent extent) {
    obsolete.add(path(extent));
    usedBytes -= extent.charge();
  }

  private void deleteObsolete() {
    for (Path file = obsolete.poll(); file != null; file = obsolete.poll()) {
      deleter.accept(file);
      files.forget(String.valueOf(file.getFileName()));
    }
  }

  private Path path(Extent extent) {
    return directory.resolve(name(extent));
  }

  private static String name(Extent extent) {
    return extent.id() + ".page";
  }

  private static void delete(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.debug("Cannot delete cache file {}", path, e);
    }
  }

  /** Cached data and temporary files. */
  public synchronized long usedBytes() {
    return usedBytes;
  }

  public long hits() {
    return hits.sum();
  }

  public long misses() {
    return misses.sum();
  }
}
