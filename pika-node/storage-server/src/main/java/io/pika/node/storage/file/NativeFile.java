package io.pika.node.storage.file;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A file descriptor on Linux. The JDK has no read that fails instead of waiting for the disk, and an interrupt would close its channels. */
final class NativeFile {
  static final boolean SUPPORTED = "Linux".equals(System.getProperty("os.name"))
      && Linker.nativeLinker().defaultLookup().find("preadv2").isPresent();

  private static final int O_RDONLY_CLOEXEC = 0x80000;
  private static final int RWF_NOWAIT = 8;
  private static final int IOVEC_BYTES = 2 * Long.BYTES;

  private final int descriptor;
  /** The owner has one. The number must not be reused by another file while a read is under way. */
  private final AtomicInteger references = new AtomicInteger(1);

  private static final class Calls {
    static final MethodHandle OPEN = find("open",
        FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
    static final MethodHandle READ = find("preadv2",
        FunctionDescriptor.of(ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT, ValueLayout.ADDRESS,
            ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));
    static final MethodHandle CLOSE = find("close",
        FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    private static MethodHandle find(String name, FunctionDescriptor signature) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
    }
  }

  private NativeFile(int descriptor) {
    this.descriptor = descriptor;
  }

  /** Null if the file cannot be opened. */
  static @Nullable NativeFile open(Path path) {
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = (int) Calls.OPEN.invokeExact(arena.allocateFrom(path.toString()), O_RDONLY_CLOEXEC);
      return descriptor < 0 ? null : new NativeFile(descriptor);
    } catch (Throwable e) {
      throw new IllegalStateException("open cannot be called", e);
    }
  }

  /** Null unless all bytes were read. Without {@code mayWait}, they must be in the page cache. */
  byte @Nullable [] read(long offset, int length, boolean mayWait) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment memory = arena.allocate((long) IOVEC_BYTES + length, Long.BYTES);
      memory.set(ValueLayout.JAVA_LONG, 0, memory.address() + IOVEC_BYTES);
      memory.set(ValueLayout.JAVA_LONG, Long.BYTES, length);
      if ((long) Calls.READ.invokeExact(descriptor, memory, 1, offset, mayWait ? 0 : RWF_NOWAIT) != length) {
        return null;
      }
      byte[] bytes = new byte[length];
      MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, IOVEC_BYTES, bytes, 0, length);
      return bytes;
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("preadv2 cannot be called", e);
    }
  }

  /** False if the file is closed. */
  boolean retain() {
    return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      try {
        int _ = (int) Calls.CLOSE.invokeExact(descriptor);
      } catch (Throwable e) {
        throw new IllegalStateException("close cannot be called", e);
      }
    }
  }
}
