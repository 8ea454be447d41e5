package io.pika.node.store.memory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Memory for the pages and indexes of layers, cut from arrays so long that the collector never moves them. As arrays of their own it would copy
 * each twice, in pauses. A buddy allocator (Knuth, TAOCP 2.5); the first slab with room is taken, so that the last ones get empty and go.
 * Any thread. See docs/internals/slot-store.md.
 */
public final class Slabs {
  /** For what is never given back. */
  public static final Slabs NONE = new Slabs(0, 0);

  /** Less is not worth a place in a slab, which it would keep from going. */
  private static final int LEAST_BYTES = 1 << 10;
  /** G1 leaves alone what takes half a region. With up to 4 GB of heap a region has at most this; with more, less than one of so many slabs. */
  private static final int USUAL_SLAB_BYTES = 2 << 20;
  private static final int MANY_SLABS = 256;
  private static final int LEAST_SLABS = 8;

  private final long mostBytes;
  private final long spareBytes;
  private final int slabBytes;
  private final List<Slab> slabs = new ArrayList<>();
  private long takenBytes;

  /** A part of an array. Anything may be in it at first. */
  public static final class Block {
    public final byte[] array;
    public final int from;
    public final int length;
    /** Null: the array is its own, or it has been given back. */
    private @Nullable Slab slab;

    private Block(byte[] array, int from, int length, @Nullable Slab slab) {
      this.array = array;
      this.from = from;
      this.length = length;
      this.slab = slab;
    }
  }

  /**
   * @param mostBytes of all slabs; blocks beyond that are arrays of their own
   * @param spareBytes so much may be free before empty slabs go
   */
  public Slabs(long mostBytes, long spareBytes) {
    this.mostBytes = mostBytes;
    this.spareBytes = spareBytes;
    this.slabBytes = Math.toIntExact(
        Long.highestOneBit(Math.clamp(USUAL_SLAB_BYTES, mostBytes / MANY_SLABS, mostBytes / LEAST_SLABS)));
  }

  /** Only lengths that are powers of two come from slabs. */
  public Block take(int length) {
    Block block = length >= LEAST_BYTES && length < slabBytes && Integer.bitCount(length) == 1
        ? cut(length)
        : null;
    return block == null ? new Block(new byte[length], 0, length, null) : block;
  }

  private synchronized @Nullable Block cut(int length) {
    Slab slab = withRoom(length);
    if (slab == null) {
      return null;
    }
    takenBytes += length;
    return new Block(slab.array, slab.take(length), length, slab);
  }

  private @Nullable Slab withRoom(int length) {
    for (Slab slab : slabs) {
      if (slab.freeLengths >= length) {
        return slab;
      }
    }
    if (bytes() + slabBytes > mostBytes) {
      return null;
    }
    slabs.add(new Slab(slabBytes));
    return slabs.getLast();
  }

  /** Nobody may look at it any more. */
  public void give(Block block) {
    Slab slab = block.slab;
    if (slab != null) {
      block.slab = null;
      assert spoil(block);
      give(slab, block);
    }
  }

  /** So tests notice who still looks at it. */
  private static boolean spoil(Block block) {
    Arrays.fill(block.array, block.from, block.from + block.length, Byte.MIN_VALUE);
    return true;
  }

  private synchronized void give(Slab slab, Block block) {
    slab.give(block.from, block.length);
    takenBytes -= block.length;
    if (slab.takenBytes == 0 && bytes() - takenBytes > spareBytes) {
      slabs.remove(slab);
    }
  }

  /** For when no writes are expected: the empty ones go. */
  public synchronized void dropSpare() {
    slabs.removeIf(slab -> slab.takenBytes == 0);
  }

  /** Of all slabs. */
  synchronized long bytes() {
    return (long) slabs.size() * slabBytes;
  }

  synchronized long takenBytes() {
    return takenBytes;
  }

  /** A block begins at a multiple of its length. Its buddy is the other half of the block that is twice as long. */
  private static final class Slab {
    final byte[] array;
    /** By the logarithm of a length: which blocks of it are free, by their numbers. */
    private final BitSet[] free;
    /** The sum of the lengths of which a block is free. */
    int freeLengths;
    int takenBytes;

    /** Its last block is left out, to make room for the array's header: else it would take another region of the heap. */
    Slab(int bytes) {
      array = new byte[bytes - LEAST_BYTES];
      free = new BitSet[order(bytes)];
      Arrays.setAll(free, _ -> new BitSet());
      for (int length = LEAST_BYTES; length < bytes; length *= 2) {
        mark(bytes - 2 * length, length, true);
      }
    }

    int take(int wanted) {
      int length = Integer.lowestOneBit(freeLengths & -wanted);
      int from = free[order(length)].nextSetBit(0) * length;
      mark(from, length, false);
      for (int half = length / 2; half >= wanted; half /= 2) {
        mark(from + half, half, true);
      }
      takenBytes += wanted;
      return from;
    }

    void give(int givenFrom, int givenLength) {
      int from = givenFrom;
      int length = givenLength;
      for (; free[order(length)].get((from ^ length) / length); length *= 2) {
        mark(from ^ length, length, false);
        from &= ~length;
      }
      mark(from, length, true);
      takenBytes -= givenLength;
    }

    private void mark(int from, int length, boolean isFree) {
      BitSet blocks = free[order(length)];
      blocks.set(from / length, isFree);
      freeLengths = blocks.isEmpty() ? freeLengths & ~length : freeLengths | length;
    }

    private static int order(int length) {
      return Integer.numberOfTrailingZeros(length);
    }
  }
}
