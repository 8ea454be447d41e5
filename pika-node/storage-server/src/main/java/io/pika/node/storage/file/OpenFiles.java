package io.pika.node.storage.file;

import com.sun.management.UnixOperatingSystemMXBean;
import io.pika.node.storage.WouldBlockException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of a directory, whose bytes never change once written, and keeps them open while they are in use. An idle file is closed soon, because it would keep
 * its space after a delete by another process, and its volume from being unmounted. Readers verify what they get. Thread-safe.
 */
public final class OpenFiles implements AutoCloseable {
  /** A longer buffer would be mapped and unmapped by malloc. */
  private static final int MAX_READ_BYTES = 96 << 10;
  private static final int IDLE_SWEEPS = 10;
  private static final int MAX_OPEN = 32_768;
  private static final Pattern NETWORK_TYPES = Pattern
      .compile("nfs.*|cifs|smb.*|fuse(\\..*)?|9p|ceph|lustre|gpfs|afs|virtiofs");

  private final Path directory;
  private final int maxOpen;
  /** tmpfs never waits for a disk, and many kernels refuse the request not to. */
  private final boolean inMemory;
  private final Map<String, Kept> open = new ConcurrentHashMap<>();
  private final LongAdder readBytes = new LongAdder();
  private volatile boolean closed;

  private static final class Kept {
    final NativeFile file;
    /** A hint, so races are harmless. */
    int idleSweeps;

    Kept(NativeFile file) {
      this.file = file;
    }
  }

  private OpenFiles(Path directory, int maxOpen, boolean inMemory) {
    this.directory = directory;
    this.maxOpen = maxOpen;
    this.inMemory = inMemory;
  }

  /** Uses up to an eighth of the process's descriptors. The owner calls {@link #sweep} and {@link #close}. */
  public static OpenFiles in(Path directory) {
    long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? system.getMaxFileDescriptorCount()
        : 0;
    return new OpenFiles(directory, Math.clamp(limit / 8, 0, MAX_OPEN),
        fileSystemOf(directory).equals("tmpfs"));
  }

  /** Opens a file for each read, and so needs no care. */
  public static OpenFiles keepingNone(Path directory) {
    return new OpenFiles(directory, 0, false);
  }

  public static boolean isOnNetwork(Path directory) {
    return NETWORK_TYPES.matcher(fileSystemOf(directory)).matches();
  }

  /** Of the nearest directory that exists; empty if it is unknown. */
  private static String fileSystemOf(Path directory) {
    for (Path path = directory.toAbsolutePath(); path != null; path = path.getParent()) {
      try {
        return Files.getFileStore(path).type();
      } catch (IOException missing) {
        // Its parent is next.
      }
    }
    return "";
  }

  public Path directory() {
    return directory;
  }

  /**
   * Reads the start of a range that the file is known to have. Null if the file is missing, shorter or unreadable.
   *
   * @throws WouldBlockException in place of null too, unless the mode is blocking
   */
  public byte @Nullable [] read(String name, long offset, int maxLength, ReadMode mode) {
    int length = Math.min(maxLength, MAX_READ_BYTES);
    byte[] bytes = NativeFile.SUPPORTED
        ? readNatively(name, offset, length, mode)
        : readPortably(name, offset, length, mode);
    if (bytes == null && mode != ReadMode.BLOCKING) {
      throw new WouldBlockException();
    }
    readBytes.add(bytes == null ? 0 : length);
    return bytes;
  }

  private byte @Nullable [] readNatively(String name, long offset, int length, ReadMode mode) {
    NativeFile file = acquire(name, mode);
    if (file == null) {
      return null;
    }
    try {
      return file.read(offset, length, inMemory || mode == ReadMode.BLOCKING);
    } finally {
      file.release();
    }
  }

  private @Nullable NativeFile acquire(String name, ReadMode mode) {
    Kept kept = open.get(name);
    if (kept != null && kept.file.retain()) {
      kept.idleSweeps = 0;
      return kept.file;
    }
    NativeFile file = mode == ReadMode.IMMEDIATE ? null : NativeFile.open(directory.resolve(name));
    if (file != null && open.size() < maxOpen && file.retain()) {
      if (open.putIfAbsent(name, new Kept(file)) != null) {
        file.release();
      } else if (closed) {
        forget(name);
      }
    }
    return file;
  }

  private byte @Nullable [] readPortably(String name, long offset, int length, ReadMode mode) {
    if (mode == ReadMode.IMMEDIATE) {
      return null;
    }
    try (RandomAccessFile file = new RandomAccessFile(directory.resolve(name).toFile(), "r")) {
      byte[] bytes = new byte[length];
      file.seek(offset);
      file.readFully(bytes);
      return bytes;
    } catch (IOException unreadable) {
      return null;
    }
  }

  /** Closes a file that is deleted or suspect, once its running reads have ended. */
  public void forget(String name) {
    Kept kept = open.remove(name);
    if (kept != null) {
      kept.file.release();
    }
  }

  /** Closes idle files. Call it about once a second. */
  public void sweep() {
    open.forEach((name, kept) -> {
      if (++kept.idleSweeps > IDLE_SWEEPS) {
        forget(name);
      }
    });
  }

  public int count() {
    return open.size();
  }

  /** Since the start. */
  public long readBytes() {
    return readBytes.sum();
  }

  @Override
  public void close() {
    closed = true;
    open.keySet().forEach(this::forget);
  }
}
