package io.pika.node.log.disk;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What Linux can be told about a file, and the JDK has nothing for. Nothing depends on it. */
public final class FileHints {
  private static final Logger LOG = LoggerFactory.getLogger(FileHints.class);
  private static final int O_WRONLY = 1;
  private static final int FALLOC_FL_KEEP_SIZE = 1;
  private static final int POSIX_FADV_WILLNEED = 3;
  private static final int POSIX_FADV_DONTNEED = 4;
  static final boolean LINUX = "Linux".equals(System.getProperty("os.name"));

  private FileHints() {}

  /** Looked up when it is needed first, which takes a moment. */
  private static final class Native {
    static final MethodHandle OPEN = find("open",
        FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
    static final MethodHandle FALLOCATE = find("fallocate", FunctionDescriptor.of(ValueLayout.JAVA_INT,
        ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG));
    static final MethodHandle FADVISE = find("posix_fadvise", FunctionDescriptor.of(ValueLayout.JAVA_INT,
        ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));
    static final MethodHandle CLOSE = find("close",
        FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    private static MethodHandle find(String name, FunctionDescriptor signature) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
    }
  }

  /** Returns 0 if it has worked. */
  private interface Call {
    int on(int descriptor) throws Throwable;
  }

  /**
   * Takes room on the disk before it is written. Else the file system looks for some when the pages go to the disk, and whoever writes to the
   * file meanwhile waits: up to 200 ms were seen where others write much. The file's size stays as it is.
   *
   * @return false: there is no room, or the file system or this system has no such thing
   */
  static boolean reserve(Path file, long from, long bytes) {
    return tell(file,
        descriptor -> (int) Native.FALLOCATE.invokeExact(descriptor, FALLOC_FL_KEEP_SIZE, from, bytes));
  }

  /**
   * Room that was never written gets clean pages of zeros, without the disk. They are single pages: to read it would leave pieces of up to 2 MB, of which
   * ext4 goes through all blocks for each write, however short.
   */
  static void cache(Path file, long from, long bytes) {
    tell(file, descriptor -> (int) Native.FADVISE.invokeExact(descriptor, from, bytes, POSIX_FADV_WILLNEED));
  }

  /** Its pages that are on the disk leave the memory. False: the system has not taken the hint. */
  public static boolean evict(Path file) {
    return tell(file,
        descriptor -> (int) Native.FADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_DONTNEED));
  }

  private static boolean tell(Path file, Call call) {
    if (!LINUX) {
      return false;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment path = arena.allocateFrom(file.toString());
      int descriptor = (int) Native.OPEN.invokeExact(path, O_WRONLY);
      if (descriptor < 0) {
        return false;
      }
      int failed = call.on(descriptor);
      int _ = (int) Native.CLOSE.invokeExact(descriptor);
      return failed == 0;
    } catch (Throwable e) {
      LOG.info("Cannot give the operating system hints about log files: {}", e.toString());
      return false;
    }
  }
}
