package io.pika.node.objectstore;

import io.pika.node.objectstore.NameWindow.Batch;
import io.pika.node.storage.format.ObjectName;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the names in a directory in ascending order, a batch at a time. A file system returns them in any order, so finding the next batch
 * takes a scan of the whole directory. The scan of a large directory therefore keeps a {@link NameWindow} for later batches. A batch may
 * have names that no longer exist. Thread-safe.
 *
 * <p>On a local file system, {@link DirectoryWatches} keeps a window current, so only a listing outside it takes another scan.
 *
 * <p>Elsewhere a window is used while the directory's modification time shows no change other than this process's deletes. That can miss a
 * change by another process within one clock tick, so a listing starts and ends with a scan. Only a table's data directory is exempt at the
 * start: a drop lists it from the start after every few deletes, and its new names sort last.
 *
 * <p>A directory is named by its key prefix: empty, or ending in a slash.
 */
final class SortedNames implements AutoCloseable {
  private static final int BATCH_NAMES = 256;
  /** About 7 MB of heap. Paging through a larger directory takes one more scan for each window. */
  private static final int WINDOW_NAMES = 50_000;
  private static final long MAX_UNWATCHED_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int LOCKS = 64;

  private record Version(@Nullable Object inode, FileTime modified) {}

  private record Kept(NameWindow window, boolean watched, Version version, long scannedNanos) {
    /** A nearly empty window still has a watch and an entry. */
    int weight() {
      return Math.max(window.size(), BATCH_NAMES);
    }

    boolean isExpired() { return !watched && System.nanoTime() - scannedNanos > MAX_UNWATCHED_NANOS; }
  }

  /** The least recently used first. Guarded by this, as are the watches. A window that is being filled has its directory's lock. */
  private final SequencedMap<String, Kept> kept = new LinkedHashMap<>();
  private final DirectoryWatches watches = new DirectoryWatches();
  private final List<Lock> locks = Stream.<Lock>generate(ReentrantLock::new).limit(LOCKS).toList();
  private final LongAdder scannedNames = new LongAdder();
  private final int windowNames;
  private final Predicate<Path> watchable;

  SortedNames() {
    this(WINDOW_NAMES, DirectoryWatches::supports);
  }

  /** All windows together hold at most twice as many names as one. */
  SortedNames(int windowNames, Predicate<Path> watchable) {
    this.windowNames = windowNames;
    this.watchable = watchable;
  }

  /** @param after only greater names are returned; empty at the start of a listing */
  Batch next(OpenDirectory root, String directory, String after) throws IOException {
    Lock lock = lockOf(directory);
    lock.lock();
    try {
      Version version = version(root, directory);
      Batch known = version == null ? null : fromWindow(directory, version, after);
      if (known != null) {
        return known;
      }
      forget(directory);
      List<String> names = new ArrayList<>();
      if (version != null && root.anyName(directory, name -> names.add(name) && names.size() > BATCH_NAMES)) {
        return scan(root, directory, version, after);
      }
      scannedNames.add(names.size());
      return new Batch(names.stream().filter(name -> name.compareTo(after) > 0).sorted().toList(), true);
    } finally {
      lock.unlock();
    }
  }

  /** Null if it takes a scan. */
  private synchronized @Nullable Batch fromWindow(String directory, Version version, String after) {
    update();
    Kept found = kept.get(directory);
    if (found == null || !Objects.equals(found.version.inode, version.inode)) {
      return null;
    }
    kept.putLast(directory, found);
    Batch batch = found.window.next(after, BATCH_NAMES);
    if (found.watched) {
      return batch.last() || !batch.names().isEmpty() ? batch : null;
    }
    boolean trusted = found.version.equals(version)
        && (!after.isEmpty() || directory.endsWith("/" + ObjectName.DATA));
    return trusted && !batch.names().isEmpty() ? new Batch(batch.names(), false) : null;
  }

  /** The window is kept and watched before it is filled, so that it misses no change during the scan. */
  private Batch scan(OpenDirectory root, String directory, Version version, String after) throws IOException {
    NameWindow window = new NameWindow(windowNames, after);
    Path path = root.path().resolve(directory);
    boolean watch = watchable.test(path);
    synchronized (this) {
      if (watch) {
        watches.add(path, version.inode, window);
      }
      kept.putLast(directory, new Kept(window, watches.contains(window), version, System.nanoTime()));
    }
    boolean filled = false;
    try {
      root.forEachName(directory, name -> {
        scannedNames.increment();
        window.add(name);
      });
      filled = true;
    } finally {
      if (!filled) {
        forget(directory);
      }
    }
    update();
    return window.next(after, BATCH_NAMES);
  }

  /** Like {@link OpenDirectory#delete}, and keeps the window of the parent directory valid. */
  boolean delete(OpenDirectory root, String path) throws IOException {
    String directory = path.substring(0, path.lastIndexOf('/') + 1);
    if (unwatched(directory) == null) {
      return root.delete(path);
    }
    Lock lock = lockOf(directory);
    lock.lock();
    try {
      Kept before = unwatched(directory);
      if (before == null || !before.version.equals(version(root, directory))) {
        return root.delete(path);
      }
      boolean deleted = root.delete(path);
      Version version = version(root, directory);
      if (deleted && version != null) {
        before.window.remove(path.substring(directory.length()));
        synchronized (this) {
          kept.replace(directory, before, new Kept(before.window, false, version, before.scannedNanos));
        }
      }
      return deleted;
    } finally {
      lock.unlock();
    }
  }

  /** Called after a put, which may have added a name to each directory of its key. */
  synchronized void added(String key) {
    int end = 0;
    do {
      String directory = key.substring(0, end);
      if (unwatched(directory) != null) {
        forget(directory);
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

  private synchronized @Nullable Kept unwatched(String directory) {
    Kept found = kept.get(directory);
    return found == null || found.watched ? null : found;
  }

  private synchronized void forget(String directory) {
    Kept found = kept.remove(directory);
    if (found != null) {
      watches.remove(found.window);
    }
  }

  /** Narrows the largest windows before it gives one up, so that several large directories do not evict each other in turn. */
  private synchronized void update() {
    List<NameWindow> lost = watches.update();
    kept.values().removeIf(each -> each.isExpired() || lost.contains(each.window));
    while (keptNames() > 2 * windowNames) {
      NameWindow largest = Collections.max(kept.values(), Comparator.comparingInt(Kept::weight)).window;
      if (largest.size() > 4 * BATCH_NAMES) {
        largest.narrow();
      } else {
        forget(kept.firstEntry().getKey());
      }
    }
  }

  synchronized int keptNames() {
    return kept.values().stream().mapToInt(Kept::weight).sum();
  }

  /** The directory entries that all complete scans have read. */
  long scannedNames() {
    return scannedNames.sum();
  }

  @Override
  public synchronized void close() {
    kept.clear();
    watches.close();
  }
}
