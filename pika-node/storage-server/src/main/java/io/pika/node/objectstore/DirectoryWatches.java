package io.pika.node.objectstore;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies every process's changes of directories to their windows, with inotify(7). Linux queues an event before the call that causes it
 * returns, so {@link #update} misses no completed change. The JDK's WatchService delivers events late. Not thread-safe.
 */
final class DirectoryWatches implements AutoCloseable {
  /** No other machine writes to these. */
  private static final Set<String> LOCAL_TYPES = Set.of("ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs",
      "tmpfs");
  private static final int NONBLOCK_CLOEXEC = 0x800 | 0x80000;
  private static final int MOVED_TO_OR_CREATE = 0x80 | 0x100;
  private static final int MOVED_FROM_OR_DELETE = 0x40 | 0x200;
  private static final int QUEUE_OVERFLOW = 0x4000;
  /** {@code | watch 4 | mask 4 | cookie 4 | length 4 | name, padded with zeros |} */
  private static final int HEADER_BYTES = 16;
  private static final int BUFFER_BYTES = 4096;

  private final Map<Integer, NameWindow> windows = new HashMap<>();
  /** Negative before the first watch. */
  private int descriptor = -1;
  private boolean closed;

  private static final class Calls {
    static final MethodHandle INIT = find("inotify_init1", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    static final MethodHandle ADD = find("inotify_add_watch",
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
    static final MethodHandle REMOVE = find("inotify_rm_watch",
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
    static final MethodHandle READ = find("read",
        FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    static final MethodHandle CLOSE = find("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private static MethodHandle find(String name, FunctionDescriptor signature) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
    }
  }

  private interface Call {
    long run() throws Throwable;
  }

  static boolean supports(Path directory) {
    try {
      return "Linux".equals(System.getProperty("os.name"))
          && DirectoryWatches.class.getModule().isNativeAccessEnabled()
          && LOCAL_TYPES.contains(Files.getFileStore(directory).type());
    } catch (IOException unknownType) {
      return false;
    }
  }

  /**
   * Starts to watch a {@linkplain #supports supported} directory, unless the system's limits refuse it.
   *
   * @param inode the file key that the directory must have
   */
  void add(Path directory, @Nullable Object inode, NameWindow window) {
    if (descriptor < 0 && !closed) {
      descriptor = call(() -> (int) Calls.INIT.invokeExact(NONBLOCK_CLOEXEC));
    }
    if (descriptor < 0) {
      return;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment path = arena.allocateFrom(directory.toString());
      int watch = call(
          () -> (int) Calls.ADD.invokeExact(descriptor, path, MOVED_TO_OR_CREATE | MOVED_FROM_OR_DELETE));
      // A directory with two paths has only one watch.
      if (watch >= 0 && windows.putIfAbsent(watch, window) == null && !hasInode(directory, inode)) {
        remove(window);
      }
    }
  }

  private static boolean hasInode(Path directory, @Nullable Object inode) {
    try {
      return Objects.equals(inode, Files.readAttributes(directory, BasicFileAttributes.class).fileKey());
    } catch (IOException gone) {
      return false;
    }
  }

  boolean contains(NameWindow window) {
    return windows.containsValue(window);
  }

  void remove(NameWindow window) {
    for (int watch : List.copyOf(windows.keySet())) {
      if (windows.remove(watch, window)) {
        call(() -> (int) Calls.REMOVE.invokeExact(descriptor, watch));
      }
    }
  }

  /** Returns the windows that are no longer watched: the kernel's queue overflowed, or the directory is gone. */
  List<NameWindow> update() {
    if (windows.isEmpty()) {
      return List.of();
    }
    Map<Integer, NameWindow> lost = new HashMap<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment events = arena.allocate(BUFFER_BYTES, Integer.BYTES);
      Call read = () -> (long) Calls.READ.invokeExact(descriptor, events, events.byteSize());
      for (int bytes = call(read); bytes > 0; bytes = call(read)) {
        for (long at = 0; at < bytes; at += HEADER_BYTES + events.get(JAVA_INT, at + 12)) {
          apply(events.asSlice(at), lost);
        }
      }
    }
    lost.values().forEach(this::remove);
    return List.copyOf(lost.values());
  }

  private void apply(MemorySegment event, Map<Integer, NameWindow> lost) {
    int watch = event.get(JAVA_INT, 0);
    int mask = event.get(JAVA_INT, 4);
    NameWindow window = windows.get(watch);
    if ((mask & QUEUE_OVERFLOW) != 0) {
      lost.putAll(windows);
    } else if (window != null && (mask & MOVED_TO_OR_CREATE) != 0) {
      window.add(event.getString(HEADER_BYTES));
    } else if (window != null && (mask & MOVED_FROM_OR_DELETE) != 0) {
      window.remove(event.getString(HEADER_BYTES));
    } else if (window != null) {
      lost.put(watch, window);
    }
  }

  private static int call(Call call) {
    try {
      return (int) call.run();
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("inotify cannot be called", e);
    }
  }

  /** Nothing is watched afterwards. */
  @Override
  public void close() {
    if (descriptor >= 0) {
      call(() -> (int) Calls.CLOSE.invokeExact(descriptor));
    }
    windows.clear();
    descriptor = -1;
    closed = true;
  }
}
