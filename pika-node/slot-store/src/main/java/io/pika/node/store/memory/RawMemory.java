package io.pika.node.store.memory;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;

/**
 * Memory outside of the heap by its address. Nothing is checked: an address that is not the caller's ends the process. For what is looked
 * at within {@link ReclamationGuard}, where the checks of a {@link MemorySegment} would take longer than the reading.
 */
public final class RawMemory {
  public static final int CACHE_LINE_BYTES = 64;
  /** How much of an entry is prefetched. The processor fetches the rest when it is read in sequence. */
  public static final int PREFETCH_BYTES = 512;

  private static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  private RawMemory() {}

  public static byte getByte(long address) {
    return ALL.get(JAVA_BYTE, address);
  }

  public static int getInt(long address) {
    return ALL.get(JAVA_INT_UNALIGNED, address);
  }

  /** @param address a multiple of eight */
  public static long getLong(long address) {
    return ALL.get(JAVA_LONG, address);
  }
}
