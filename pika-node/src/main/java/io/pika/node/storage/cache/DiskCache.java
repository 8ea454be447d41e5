package io.pika.node.storage.cache;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pages of objects, one file each, evicted in LRU order. It is best effort: a file that is missing or cannot be written is a miss, and
 * readers verify what they get. It starts empty, so it never hides a changed object-store setting. Thread-safe.
 */
public final class DiskCache {
  static final int PAGE_BYTES = 1 << 20;
  /** Charged for smaller pages, to bound the number of files and the index on the heap. */
  private static final int MIN_CHARGE_BYTES = 64 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(DiskCache.class);

  record Page(String object, long number) {}

  private record CachedFile(Path path, int charge) {}

  private final Path directory;
  private final long capacityBytes;
  private final LinkedHashMap<Page, CachedFile> files = new LinkedHashMap<>(16, 0.75f, true);
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private long usedBytes;

  public DiskCache(Path directory, long capacityBytes) {
    this.directory = directory;
    this.capacityBytes = capacityBytes;
    try (DirectoryStream<Path> old = Files.newDirectoryStream(Files.createDirectories(directory),
        "*.{page,spool}")) {
      old.forEach(DiskCache::delete);
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("Cannot clear the storage cache {}: {}", directory, e.toString());
    }
  }

  Path directory() {
    return directory;
  }

  /** Null on a miss. */
  byte @Nullable [] read(Page page, int offset, int length) {
    CachedFile cached = find(page);
    if (cached != null) {
      try (RandomAccessFile file = new RandomAccessFile(cached.path().toFile(), "r")) {
        byte[] bytes = new byte[length];
        file.seek(offset);
        file.readFully(bytes);
        hits.increment();
        return bytes;
      } catch (IOException e) {
        LOG.debug("Cannot read cache file {}", cached.path(), e);
      }
    }
    misses.increment();
    return null;
  }

  private synchronized @Nullable CachedFile find(Page page) {
    return files.get(page);
  }

  void write(Page page, ByteBuffer content) {
    Path path = directory.resolve(UUID.randomUUID() + ".page");
    try {
      Files.createDirectories(directory);
      try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW,
          StandardOpenOption.WRITE)) {
        for (ByteBuffer rest = content.duplicate(); rest.hasRemaining();) {
          file.write(rest);
        }
      }
      add(page, new CachedFile(path, Math.max(content.remaining(), MIN_CHARGE_BYTES)));
    } catch (IOException e) {
      LOG.debug("Cannot write cache file {}", path, e);
      delete(path);
    }
  }

  private synchronized void add(Page page, CachedFile file) {
    remove(page);
    files.put(page, file);
    usedBytes += file.charge();
    while (usedBytes > capacityBytes) {
      remove(files.sequencedKeySet().getFirst());
    }
  }

  synchronized void evict(String object) {
    files.keySet().stream().filter(page -> page.object().equals(object)).toList().forEach(this::remove);
  }

  private void remove(Page page) {
    CachedFile file = files.remove(page);
    if (file != null) {
      usedBytes -= file.charge();
      delete(file.path());
    }
  }

  private static void delete(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.debug("Cannot delete cache file {}", path, e);
    }
  }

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
