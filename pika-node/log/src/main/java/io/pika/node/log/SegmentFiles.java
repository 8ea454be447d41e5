package io.pika.node.log;

import io.pika.node.log.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the files of a log's segments, under its lock of appends.
 *
 * <p>To find room a file system may have to read from a busy disk, 135 ms were seen. To find pages takes the kernel up to 2 ms for each MB.
 * So another thread has both found ahead, for a spare file of zeros, which becomes the next segment by a new name. Nobody waits for that, and nothing depends on it.
 * While there is time it rests between small steps: where no core is free, clients would wait for it for milliseconds, again and again.
 */
final class SegmentFiles {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentFiles.class);
  static final String SPARE = "spare";
  /** Smaller segments are not worth a thread. */
  static final long LEAST_BYTES = 1 << 20;
  /** So many of the newest stay in the system's memory, for followers. The pages of older ones are of more use to RocksDB and the next spare. */
  static final int CACHED = 6;
  private static final Duration LAST_WAIT = Duration.ofSeconds(5);
  private static final long REST_NANOS = 1_000_000;

  private final Disk disk;
  private final Path directory;
  private final UUID storeId;
  private final long segmentBytes;
  /** Those that were made here and not evicted, the oldest first. */
  private final Queue<Path> cached = new ConcurrentLinkedQueue<>();
  /** Null: no spare has been asked for since the last one. */
  private @Nullable Thread reserving;
  /** Written by that thread, read when it has ended. */
  private boolean isReserved;
  private volatile boolean isUrgent;

  SegmentFiles(Disk disk, Path directory, UUID storeId, long segmentBytes) {
    this.disk = disk;
    this.directory = directory;
    this.storeId = storeId;
    this.segmentBytes = segmentBytes;
  }

  /** The last segment has so many bytes now. A hot path. */
  void filled(long bytes, FsyncMode mode) {
    if (reserving == null && bytes > segmentBytes / 8 && segmentBytes >= LEAST_BYTES) {
      isReserved = false;
      isUrgent = false;
      reserving = Thread.ofPlatform().daemon().name("spare-segment").start(() -> reserve(mode));
    }
    if (bytes > segmentBytes / 3 && !isUrgent) {
      isUrgent = true;
    }
  }

  /** Where each append is synced a segment gets zeros, with which come larger pieces of memory: those go to the disk faster than single pages. */
  private void reserve(FsyncMode mode) {
    while (cached.size() > CACHED) {
      disk.evict(cached.remove());
    }
    Path spare = directory.resolve(SPARE);
    long bytes = SegmentHeader.BYTES + segmentBytes;
    try {
      // What an earlier process has left may not be empty.
      disk.delete(spare);
      isReserved = disk.reserve(spare, bytes);
      if (isReserved && mode != FsyncMode.ALWAYS) {
        cache(spare, bytes);
      }
    } catch (IOException e) {
      LOG.debug("The next segment of the log gets its room as it grows: {}", e.toString());
    }
  }

  /** A log that fills slowly has short appends, and one that fills fast has long ones: each gets the pages that suit it. */
  private void cache(Path spare, long bytes) throws IOException {
    long from = 0;
    for (; from < bytes && !isUrgent; from += Disk.SHORT_BYTES) {
      disk.cache(spare, from, Math.min(Disk.SHORT_BYTES, bytes - from));
      LockSupport.parkNanos(REST_NANOS);
    }
    if (from < bytes) {
      disk.cache(spare, from, bytes - from);
    }
  }

  /** One that has its header and no frame. */
  Segment create(long start) throws IOException {
    Path path = directory.resolve(SegmentHeader.fileName(start));
    boolean wasSpare = takeSpare(path);
    Disk.File file = disk.open(path);
    try {
      if (!wasSpare && file.size() > 0) {
        file.truncate(0);
      }
      file.write(0, new SegmentHeader(SegmentHeader.FORMAT_VERSION, storeId, start).encode());
      Segment segment = new Segment(start, path, file, false);
      segment.hasPages = wasSpare;
      if (segmentBytes >= LEAST_BYTES) {
        cached.add(path);
      }
      return segment;
    } catch (IOException e) {
      file.close();
      disk.delete(path);
      throw e;
    }
  }

  private boolean takeSpare(Path as) {
    if (reserving == null || reserving.isAlive()) {
      return false;
    }
    reserving = null;
    try {
      if (isReserved) {
        disk.rename(directory.resolve(SPARE), as);
      }
      return isReserved;
    } catch (IOException e) {
      LOG.info("Cannot use the spare log file, so a new one is created: {}", e.toString());
      return false;
    }
  }

  /** Gives back the room of the spare, if there is one. */
  void close() throws IOException {
    if (reserving != null) {
      awaitSpare();
      reserving = null;
      disk.delete(directory.resolve(SPARE));
    }
  }

  /** Returns when nothing goes on in the directory any more, or after some seconds. */
  void awaitSpare() {
    isUrgent = true;
    try {
      if (reserving != null) {
        reserving.join(LAST_WAIT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
