package io.pika.node.type.rank;

import io.pika.node.store.api.Elements.DecodedRows;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a {@link RankIndex} that commands have visited, as a tree in memory. With it, finding a leaf and its ancestors reads no
 * rows. Whoever writes a block must also update the tree, or discard it. A hot path.
 */
final class BlockTree implements DecodedRows {
  /** Loading a leaf costs about four ranks, which a tree that is soon discarded would not earn back. */
  private static final int RANKS_BEFORE_LEAVES = 16;

  private final byte prefix;
  private final byte namePrefix;
  private int ranks;
  private Siblings top;
  private long bytes;

  interface Loader {
    /** Reads the blocks of a level from one first name up to another, or to the end of the level. */
    Siblings load(int level, byte[] from, byte @Nullable [] to);
  }

  BlockTree(byte prefix, byte namePrefix, Siblings top) {
    this.namePrefix = namePrefix;
    this.prefix = prefix;
    this.top = top;
    this.bytes = top.bytes();
  }

  @Override
  public boolean dependsOn(byte first) {
    return first == prefix || (first == namePrefix && ranks == RANKS_BEFORE_LEAVES);
  }

  /** Counts a rank, and returns whether the tree takes {@link LeafWords}. From then on it also depends on the names. */
  boolean countRank() {
    ranks = Math.min(ranks + 1, RANKS_BEFORE_LEAVES);
    return ranks == RANKS_BEFORE_LEAVES;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  int levels() {
    return top.level();
  }

  int topBlocks() {
    return top.size();
  }

  /** The path to the leaf in which a name lies. */
  Path find(byte[] name, Loader loader) {
    Path path = new Path();
    return path.descend(siblings -> siblings.indexOf(name), loader);
  }

  /** The path to the leaf that holds the name with this rank. */
  Path findRank(long rank, Loader loader) {
    Path path = new Path();
    return path.descend(siblings -> siblings.indexAt(rank - path.countAbove(siblings.level())), loader);
  }

  /** One block of each level, from the top to a leaf. */
  final class Path {
    /** Both by level, so element 0 is unused. */
    private final Siblings[] nodes = new Siblings[levels() + 1];
    private final int[] indexes = new int[nodes.length];

    private Path descend(ToIntFunction<Siblings> choice, Loader loader) {
      Siblings node = top;
      for (int level = node.level(); level > 0; level--) {
        nodes[level] = node;
        indexes[level] = choice.applyAsInt(node);
        node = level == 1 ? node : children(level, loader);
      }
      return this;
    }

    private Siblings children(int level, Loader loader) {
      Siblings children = nodes[level].below(indexes[level]);
      if (children == null) {
        children = loader.load(level - 1, nodes[level].first(indexes[level]), end(level));
        nodes[level].below(indexes[level], children);
        bytes += children.bytes();
      }
      return children;
    }

    Block block(int level) {
      return nodes[level].block(indexes[level]);
    }

    /** The first name of the next block of the level, or null if there is none. */
    byte @Nullable [] end(int level) {
      for (int above = level; above < nodes.length; above++) {
        if (indexes[above] + 1 < nodes[above].size()) {
          return nodes[above].first(indexes[above] + 1);
        }
      }
      return null;
    }

    /** The number of names before the leaf. */
    long countBefore() {
      return countAbove(0);
    }

    private long countAbove(int level) {
      long count = 0;
      for (int above = level + 1; above < nodes.length; above++) {
        count += nodes[above].countBefore(indexes[above]);
      }
      return count;
    }

    @SuppressWarnings("ReferenceEquality") // A node occurs once in its tree.
    boolean sharesBlock(Path other, int level) {
      return nodes[level] == other.nodes[level] && indexes[level] == other.indexes[level];
    }

    @Nullable
    LeafWords words() {
      return nodes[1].leaf(indexes[1]);
    }

    void words(@Nullable LeafWords loaded) {
      bytes += (loaded == null ? 0 : loaded.bytes()) - nodes[1].bytesBelow(indexes[1]);
      nodes[1].leaf(indexes[1], loaded);
    }

    /** The leaf has gained a name. */
    Path added(byte[] name) {
      LeafWords words = words();
      if (words != null) {
        bytes -= words.bytes();
        words.add(Siblings.word(name));
        bytes += words.bytes();
      }
      return this;
    }

    /** The leaf has lost a name. */
    Path removed(byte[] name) {
      LeafWords words = words();
      if (words != null) {
        words.remove(Siblings.word(name));
      }
      return this;
    }

    /** One of this path's blocks has new counts. */
    void update(Block block) {
      nodes[block.level()].update(indexes[block.level()], block);
    }

    /** This path's block of a level was split or merged. Only the levels above it may be used afterwards. */
    void reload(int level, Loader loader) {
      Siblings before = nodes[level];
      Siblings after = loader.load(level, before.first(0), end(level + 1));
      bytes += after.bytes() - before.bytes() - after.inherit(before, indexes[level]);
      if (level == levels()) {
        top = after;
      } else {
        nodes[level + 1].below(indexes[level + 1], after);
      }
    }
  }
}
