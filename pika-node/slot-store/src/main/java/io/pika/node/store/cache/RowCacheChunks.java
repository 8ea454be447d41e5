package io.pika.node.store.cache;

import io.pika.node.store.memory.RawMemory;
import io.pika.node.store.memory.ReclamationGuard;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The native memory of a {@link RowCacheSegment}, in chunks of one length that are reserved and freed one by one. An address is the number of a chunk,
 * and in its low bits the offset there. Under the segment's lock, but for {@link #memoryAddress}.
 */
final class RowCacheChunks implements AutoCloseable {
  private final ReclamationGuard looseReads;
  private final int bits;
  /** Null: not reserved. Buffers check as memory segments do, and are many times as fast until the last compiler has come to them. */
  private final @Nullable ByteBuffer[] buffers;
  private final @Nullable Arena[] arenas;
  /** Where they lie in memory; 0: not reserved. */
  private final long[] memory;
  private int count;

  /** @param bits the logarithm of a chunk's bytes */
  RowCacheChunks(ReclamationGuard looseReads, int bits, int most) {
    this.looseReads = looseReads;
    this.bits = bits;
    this.buffers = new ByteBuffer[most];
    this.arenas = new Arena[most];
    this.memory = new long[most];
  }

  int chunkBytes() {
    return 1 << bits;
  }

  long reservedBytes() {
    return (long) count << bits;
  }

  int number(long at) {
    return (int) (at >>> bits);
  }

  long address(int number, int offset) {
    return (long) number << bits | offset;
  }

  int offset(long at) {
    return (int) at & (1 << bits) - 1;
  }

  ByteBuffer buffer(long at) {
    return Objects.requireNonNull(buffers[number(at)]);
  }

  /** Any thread, within {@link ReclamationGuard}. 0: that chunk is not there. */
  long memoryAddress(long at) {
    long chunk = memory[number(at)];
    return chunk == 0 ? 0 : chunk + offset(at);
  }

  /** Returns its number. There must be fewer than the most. */
  @SuppressWarnings("MustBeClosedChecker") // The arena outlives this call.
  int reserve() {
    int number = 0;
    while (memory[number] != 0) {
      number++;
    }
    Arena arena = Arena.ofShared();
    // With what is read ahead behind an entry that is not there any more.
    MemorySegment chunk = arena.allocate((long) chunkBytes() + RawMemory.PREFETCH_BYTES, Long.BYTES);
    arenas[number] = arena;
    buffers[number] = chunk.asByteBuffer().order(ByteOrder.nativeOrder()).limit(chunkBytes());
    memory[number] = chunk.address();
    count++;
    return number;
  }

  void free(int number) {
    Arena arena = Objects.requireNonNull(arenas[number]);
    arenas[number] = null;
    buffers[number] = null;
    memory[number] = 0;
    count--;
    looseReads.free(arena);
  }

  @Override
  public void close() {
    for (int number = 0; number < memory.length; number++) {
      if (memory[number] != 0) {
        free(number);
      }
    }
  }
}
