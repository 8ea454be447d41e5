package io.pika.node.type.rank;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The decoded blocks under one parent, in order: a node of a {@link BlockTree}. A hot path. */
final class Siblings {
  private static final int OVERHEAD_BYTES = 128;
  private static final int BLOCK_BYTES = 52;

  private final int level;
  private final byte[][] firsts;
  /** The first eight bytes of each name, which spare a search most cache misses. */
  private final long[] words;
  private final long[] counts;
  private final int[] children;
  /** Null where the children of a block are not loaded. */
  private final @Nullable Siblings[] below;
  /** The same for the names under the blocks of level 1. */
  private final @Nullable LeafWords[] leaves;

  Siblings(int level, List<Block> blocks) {
    int size = blocks.size();
    this.level = level;
    this.firsts = new byte[size][];
    this.words = new long[size];
    this.counts = new long[size];
    this.children = new int[size];
    this.below = new Siblings[level > 1 ? size : 0];
    this.leaves = new LeafWords[level > 1 ? 0 : size];
    for (int i = 0; i < size; i++) {
      firsts[i] = blocks.get(i).first();
      words[i] = word(firsts[i]);
      update(i, blocks.get(i));
    }
  }

  int level() {
    return level;
  }

  int size() {
    return firsts.length;
  }

  byte[] first(int index) {
    return firsts[index];
  }

  Block block(int index) {
    return new Block(level, firsts[index], counts[index], children[index]);
  }

  void update(int index, Block block) {
    counts[index] = block.count();
    children[index] = block.children();
  }

  @Nullable
  Siblings below(int index) {
    return below[index];
  }

  void below(int index, Siblings loaded) {
    below[index] = loaded;
  }

  @Nullable
  LeafWords leaf(int index) {
    return leaves[index];
  }

  void leaf(int index, @Nullable LeafWords loaded) {
    leaves[index] = loaded;
  }

  /** The last block that does not begin after the name. */
  int indexOf(byte[] name) {
    long word = word(name);
    int low = 1;
    // Counting has no branch to mispredict. Only blocks with an equal word need the search.
    for (int i = 1; i < words.length; i++) {
      low += words[i] < word ? 1 : 0;
    }
    int high = low < words.length && words[low] == word ? firsts.length : low;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (words[middle] < word
          || (words[middle] == word && Arrays.compareUnsigned(firsts[middle], name) <= 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /** The block that holds the name with this rank, counted from the first of these blocks. */
  int indexAt(long rank) {
    int index = 0;
    for (long left = rank; index < counts.length - 1 && left >= counts[index]; index++) {
      left -= counts[index];
    }
    return index;
  }

  long countBefore(int index) {
    long count = 0;
    for (int i = 0; i < index; i++) {
      count += counts[i];
    }
    return count;
  }

  /**
   * Takes over the loaded children of the blocks that a split or merge has left alone. Returns the bytes of the others.
   *
   * @param changed the block of {@code before} that was split or merged
   */
  long inherit(Siblings before, int changed) {
    long droppedBytes = 0;
    for (int old = 0; old < before.size(); old++) {
      if (level > 1 ? before.below[old] == null : before.leaves[old] == null) {
        continue;
      }
      int index = indexOf(before.firsts[old]);
      if (old == changed || !Arrays.equals(firsts[index], before.firsts[old])
          || children[index] != before.children[old]) {
        droppedBytes += before.bytesBelow(old);
      } else if (level > 1) {
        below[index] = before.below[old];
      } else {
        leaves[index] = before.leaves[old];
      }
    }
    return droppedBytes;
  }

  /** Without its children. */
  long bytes() {
    long bytes = OVERHEAD_BYTES;
    for (byte[] first : firsts) {
      bytes += BLOCK_BYTES + first.length;
    }
    return bytes;
  }

  private long subtreeBytes() {
    long bytes = bytes();
    for (int i = 0; i < size(); i++) {
      bytes += bytesBelow(i);
    }
    return bytes;
  }

  long bytesBelow(int index) {
    if (level == 1) {
      LeafWords leaf = leaves[index];
      return leaf == null ? 0 : leaf.bytes();
    }
    Siblings loaded = below[index];
    return loaded == null ? 0 : loaded.subtreeBytes();
  }

  /** As signed numbers, words are ordered like their names. */
  static long word(byte[] name) {
    long word = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      word = (word << Byte.SIZE) | (i < name.length ? Byte.toUnsignedInt(name[i]) : 0);
    }
    return word ^ Long.MIN_VALUE;
  }
}
