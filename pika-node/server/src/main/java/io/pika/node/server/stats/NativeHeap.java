package io.pika.node.server.stats;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/** The C library's heap. glibc keeps freed memory resident unless it lies at the end of an arena. */
final class NativeHeap {
  private static final @Nullable MethodHandle MALLOC_TRIM = Linker.nativeLinker().defaultLookup()
      .find("malloc_trim")
      .map(address -> Linker.nativeLinker().downcallHandle(address,
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG)))
      .orElse(null);

  private NativeHeap() {}

  /** Does nothing with other C libraries. */
  static void trim() {
    if (MALLOC_TRIM == null) {
      return;
    }
    try {
      int _ = (int) MALLOC_TRIM.invokeExact(0L);
    } catch (Throwable e) {
      throw new IllegalStateException("malloc_trim cannot be called", e);
    }
  }
}
