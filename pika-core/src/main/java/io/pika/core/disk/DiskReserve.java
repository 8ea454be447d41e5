package io.pika.core.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disk space that a process sets aside for the writes that it needs on a full disk. Whatever filled the disk may also take what is
 * released, so the reserve is released in small steps, each just before its write. The file is unlinked, so a process that is restarted
 * finds this space free. Thread-safe.
 */
public final class DiskReserve implements AutoCloseable {
  public static final long BYTES = 64L << 20;
  /** Never holds or releases anything. */
  public static final DiskReserve NONE = new DiskReserve(Path.of(""), () -> 0);

  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
  private static final int PIECE_BYTES = 256 << 10;
  private static final long REFILL_STEP_BYTES = 8L << 20;
  /** A write also needs whole blocks, and blocks for the file system's metadata. */
  private static final long OVERHEAD_BYTES = 64 << 10;
  private static final int MAX_RETRIES = 3;

  /** A write that can be repeated after it has failed. */
  public interface Write {
    void run() throws IOException;
  }

  private final Path directory;
  private final LongSupplier freeBytes;
  private @Nullable RandomAccessFile file;
  private volatile long heldBytes;

  /** Creates an empty reserve, which {@link #refill} fills. */
  public DiskReserve(Path directory) {
    this(directory, () -> FreeSpace.of(directory));
  }

  public DiskReserve(Path directory, LongSupplier freeBytes) {
    this.directory = directory;
    this.freeBytes = freeBytes;
  }

  /** What the disk has now, besides the reserve. */
  public long freeBytes() {
    return freeBytes.getAsLong();
  }

  public long heldBytes() {
    return heldBytes;
  }

  /** Grows by one step if the disk can spare it. Call it periodically. */
  public synchronized void refill() {
    if (heldBytes == BYTES || freeBytes() < FreeSpace.FOR_OBJECTS + REFILL_STEP_BYTES) {
      return;
    }
    try {
      RandomAccessFile out = open();
      out.seek(heldBytes);
      // A compressing file system would store zeros in no space.
      SplittableRandom random = new SplittableRandom();
      byte[] piece = new byte[PIECE_BYTES];
      for (long end = Math.min(BYTES, heldBytes + REFILL_STEP_BYTES); heldBytes < end;) {
        int length = (int) Math.min(PIECE_BYTES, end - heldBytes);
        random.nextBytes(piece);
        out.write(piece, 0, length);
        heldBytes += length;
      }
    } catch (IOException error) {
      LOG.debug("the disk reserve cannot grow now", error);
    }
  }

  /** Not a channel, which an interrupt would close. */
  private RandomAccessFile open() throws IOException {
    if (file == null) {
      Path path = directory.resolve("disk-reserve");
      file = new RandomAccessFile(path.toFile(), "rw");
      Files.delete(path);
    }
    return file;
  }

  /** Releases this many bytes unless the disk has them. Returns false if the reserve does not have them either. */
  public boolean makeRoom(long bytes) {
    return freeBytes() >= bytes || release(bytes);
  }

  /** Runs a write of about this size, and repeats it with space from the reserve if it fails on a full disk. */
  public void write(long bytes, Write write) throws IOException {
    for (int retries = 0;; retries++) {
      try {
        write.run();
        return;
      } catch (IOException error) {
        long needed = bytes + OVERHEAD_BYTES;
        if (retries == MAX_RETRIES || heldBytes == 0 || !makeRoom(needed)) {
          throw error;
        }
      }
    }
  }

  private synchronized boolean release(long bytes) {
    if (file == null || heldBytes < bytes) {
      return false;
    }
    try {
      file.setLength(heldBytes - bytes);
    } catch (IOException error) {
      LOG.warn("the disk reserve cannot be released: {}", error.toString());
      return false;
    }
    if (heldBytes == BYTES) {
      LOG.warn("the disk of {} is full; using the server's reserve of {} MB", directory, BYTES >> 20);
    }
    heldBytes -= bytes;
    return true;
  }

  @Override
  public synchronized void close() throws IOException {
    try (var _ = file) {
      file = null;
      heldBytes = 0;
    }
  }
}
