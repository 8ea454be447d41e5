package io.pika.node.objectstore;

import io.pika.node.storage.format.ObjectName;
import java.io.IOException;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the names in a directory in ascending order, a batch at a time. A file system returns them in any order, so finding the next batch
 * takes a scan of the whole directory. A scan therefore keeps a window of sorted names for later batches. Thread-safe.
 *
 * <p>A window is used while the directory's modification time shows no change other than this process's deletes. That can miss a change by
 * another process within one clock tick, so a listing starts and ends with a scan. Only a table's data directory is exempt at the start:
 * the garbage collector lists it from the start after every few deletes, and its new names sort last.
 *
 * <p>A directory is named by its key prefix: empty, or ending in a slash.
 */
final class SortedNames {
  private static final int BATCH_NAMES = 256;
  /** About 7 MB of heap. A larger directory takes one more scan for each window. */
  private static final int WINDOW_NAMES = 50_000;
  private static final long MAX_AGE_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int LOCKS = 64;

  /** @param last no name follows these */
  record Batch(List<String> names, boolean last) {}

  private record Version(@Nullable Object inode, FileTime modified) {}

  /** The smallest names above {@code after}, of which the scan found {@code size}. Guarded by the directory's lock. */
  private record Window(Version version, String after, NavigableSet<String> names, int size,
      long scannedNanos) {
    boolean isExpired() { return System.nanoTime() - scannedNanos > MAX_AGE_NANOS; }

    List<String> batchAfter(String name) {
      return names.tailSet(name, false).stream().limit(BATCH_NAMES).toList();
    }
  }

  /** The least recently used first. Guarded by this. */
  private final SequencedMap<String, Window> windows = new LinkedHashMap<>();
  private final List<Lock> locks = Stream.<Lock>generate(ReentrantLock::new).limit(LOCKS).toList();
  private final LongAdder scannedNames = new LongAdder();
  private final int windowNames;

  SortedNames() {
    this(WINDOW_NAMES);
  }

  /** All windows together hold at most twice as many names as one. */
  SortedNames(int windowNames) {
    this.windowNames = windowNames;
  }

  /** @param after only greater names are returned; empty at the start of a listing */
  Batch next(OpenDirectory root, String directory, String after) throws IOException {
    Lock lock = lockOf(directory);
    lock.lock();
    try {
      Version version = version(root, directory);
      Window window = take(directory);
      if (version == null) {
        return new Batch(List.of(), true);
      }
      if (window != null && window.version.equals(version) && window.after.compareTo(after) <= 0
          && (!after.isEmpty() || directory.endsWith("/" + ObjectName.DATA))) {
        List<String> names = window.batchAfter(after);
        if (!names.isEmpty()) {
          keep(directory, window);
          return new Batch(names, false);
        }
      }
      NavigableSet<String> names = scan(root, directory, after);
      Window scanned = new Window(version, after, names, names.size(), System.nanoTime());
      if (scanned.size > BATCH_NAMES) {
        keep(directory, scanned);
      }
      return new Batch(scanned.batchAfter(after), scanned.size <= BATCH_NAMES);
    } finally {
      lock.unlock();
    }
  }

  private NavigableSet<String> scan(OpenDirectory root, String directory, String after) throws IOException {
    NavigableSet<String> names = new TreeSet<>();
    root.forEachName(directory, name -> {
      scannedNames.increment();
      if (name.compareTo(after) > 0 && names.add(name) && names.size() > windowNames) {
        names.removeLast();
      }
    });
    return names;
  }

  /** Like {@link OpenDirectory#delete}, and keeps the window of the parent directory valid. */
  boolean delete(OpenDirectory root, String path) throws IOException {
    String directory = path.substring(0, path.lastIndexOf('/') + 1);
    Lock lock = lockOf(directory);
    lock.lock();
    try {
      Window window = take(directory);
      if (window == null || !window.version.equals(version(root, directory))) {
        return root.delete(path);
      }
      boolean deleted = root.delete(path);
      Version version = version(root, directory);
      if (deleted && version != null) {
        window.names.remove(path.substring(directory.length()));
        keep(directory, new Window(version, window.after, window.names, window.size, window.scannedNanos));
      }
      return deleted;
    } finally {
      lock.unlock();
    }
  }

  /** Called after a put, which may have added a name to each directory of its key. */
  void added(String key) {
    int end = 0;
    do {
      String directory = key.substring(0, end);
      Lock lock = lockOf(directory);
      lock.lock();
      try {
        take(directory);
      } finally {
        lock.unlock();
      }
      end = key.indexOf('/', end) + 1;
    } while (end > 0);
  }

  private Lock lockOf(String directory) {
    return locks.get(Math.floorMod(directory.hashCode(), LOCKS));
  }

  private static @Nullable Version version(OpenDirectory root, String directory) throws IOException {
    BasicFileAttributes file = root.find(directory);
    return file == null ? null : new Version(file.fileKey(), file.lastModifiedTime());
  }

  private synchronized @Nullable Window take(String directory) {
    windows.values().removeIf(Window::isExpired);
    return windows.remove(directory);
  }

  private synchronized void keep(String directory, Window window) {
    windows.putLast(directory, window);
    while (keptNames() > 2 * windowNames) {
      windows.pollFirstEntry();
    }
  }

  synchronized int keptNames() {
    return windows.values().stream().mapToInt(Window::size).sum();
  }

  /** The directory entries that all scans have read. */
  long scannedNames() {
    return scannedNames.sum();
  }
}
