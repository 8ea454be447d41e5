package io.pika.node.type.rank;

import static io.pika.node.type.rank.BlockRows.after;
import static io.pika.node.type.rank.BlockRows.countOf;
import static io.pika.node.type.rank.BlockRows.firstOf;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How many names lie before one, and which name lies at a place, in an ordered part of a collection: a tree of counts
 * beside the names. A block of level 1 stands for the names from its own first name to the next block's; a block of
 * level 2 for neighbouring blocks of level 1, and so on. A change touches one block a level; a look-up descends the
 * {@link BlockTree}. A small collection has no index: there its names are counted.
 *
 * <pre>
 * | part |                  -> | levels u8 | blocks of the highest level u32 |
 * | part | level u8 | first | -> see Block
 * </pre>
 *
 * <p>The children of level 1 are names. A block's first name need not be there: it is the shortest that parts the block from
 * what lies before, and empty in the first block of each level. The first child of a block has the block's first name.
 *
 * <p>See docs/internals/engine.md.
 */
public final class RankIndex {
  private static final int ROOT_BYTES = 5;

  private static final byte[] FIRST = {};
  /** What is deleted one by one; more of them with a range. */
  private static final int FEW = 128;
  /** A range with less than this part of a block's names is counted by walking: a rank walks over half a block. */
  private static final int NARROW = 4;
  /** Of a tree with all its {@link LeafWords}. */
  private static final int DECODED_BYTES_PER_NAME = 14;

  /**
   * How large the parts of the tree are.
   *
   * @param unindexed names of a collection that needs no index; it is dropped at a quarter of them
   * @param names of a block of level 1, at most
   * @param blocks of a block of a higher level, at most
   */
  public record Shape(int unindexed, int names, int blocks) {
    /** Chosen by measurement. */
    public static final Shape DEFAULT = new Shape(512, 64, 32);

    int most(int level) {
      return level == 1 ? names : blocks;
    }
  }

  private final Elements elements;
  private final byte names;
  private final byte part;
  private final BlockRows rows;
  private final Shape shape;
  private final OrderBounds ends;
  private Elements.@Nullable DecodedRows held;

  /** @param blocks of the highest level */
  private record Root(int levels, int blocks) {}

  /**
   * @param names the byte with which the names begin that are counted
   * @param part the byte with which the index' own names begin
   * @param ends where the names lie; they are told of a change before the index is
   */
  public RankIndex(Elements elements, byte names, byte part, Shape shape, OrderBounds ends) {
    this.elements = elements;
    this.names = names;
    this.part = part;
    this.rows = new BlockRows(elements, part);
    this.shape = shape;
    this.ends = ends;
  }

  /** Keeps the tree across the writes of names that the next call reports. Without it, they may discard the tree. */
  public void beforeChange() {
    held = elements.takeDecoded();
  }

  /** A name has been put that was not there. @param size count of names, with it */
  public void added(byte[] name, long size) {
    BlockTree tree = takeTree(size);
    if (tree != null) {
      change(tree, tree.find(tail(name), rows::load).added(tail(name)), 1, size);
    } else if (size > shape.unindexed) {
      build();
    }
  }

  /** A name has been deleted. @param size count of names, without it */
  public void removed(byte[] name, long size) {
    BlockTree tree = takeTree(size + 1);
    if (tree == null) {
      return;
    }
    if (isTooSmall(size)) {
      drop();
    } else {
      change(tree, tree.find(tail(name), rows::load).removed(tail(name)), -1, size);
    }
  }

  /** Names have been deleted. Updates each block once. @param sorted ascending @param size count of names, without them */
  public void removedAll(List<byte[]> sorted, long size) {
    if (root(size + sorted.size()) == null) {
      return;
    }
    if (isTooSmall(size)) {
      drop();
      return;
    }
    for (int done = 0; done < sorted.size();) {
      int start = done;
      BlockTree tree = Objects.requireNonNull(takeTree(size));
      BlockTree.Path path = tree.find(tail(sorted.get(start)), rows::load);
      byte[] end = path.end(1);
      while (done < sorted.size()
          && (end == null || Arrays.compareUnsigned(tail(sorted.get(done)), end) < 0)) {
        done++;
      }
      path.words(null);
      change(tree, path, start - done, size + sorted.size() - done);
    }
  }

  /** A name has been deleted and another put that was not there. */
  public void moved(byte[] from, byte[] to, long size) {
    BlockTree tree = takeTree(size);
    if (tree == null) {
      return;
    }
    BlockTree.Path source = tree.find(tail(from), rows::load).removed(tail(from));
    BlockTree.Path target = tree.find(tail(to), rows::load);
    boolean keepsShape = source.block(1).children() > shape.names / 4
        && target.block(1).children() < shape.names;
    if (!keepsShape && !source.sharesBlock(target, 1)) {
      change(tree, source, -1, size - 1);
      added(to, size);
      return;
    }
    target.added(tail(to));
    // The counts from the common ancestor upwards stay the same.
    for (int level = 1; level <= tree.levels() && !source.sharesBlock(target, level); level++) {
      grow(source, level, -1);
      grow(target, level, 1);
    }
    elements.keepDecoded(tree);
  }

  private void grow(BlockTree.Path path, int level, int by) {
    Block changed = path.block(level).grown(by, level == 1 ? by : 0);
    rows.put(changed);
    path.update(changed);
  }

  /** How many names lie before a bound, which may be a name or not. @param size count of all names */
  public long rank(byte[] bound, long size) {
    if (Arrays.compareUnsigned(bound, ends.from()) <= 0) {
      return 0;
    }
    if (Arrays.compareUnsigned(bound, ends.to()) >= 0) {
      return size;
    }
    BlockTree tree = takeTree(size);
    if (tree == null) {
      return walked(nameFrom(FIRST), bound);
    }
    BlockTree.Path path = read(tree, () -> tree.find(tail(bound), rows::load));
    return path.countBefore() + walkedInLeaf(path, bound);
  }

  private long walkedInLeaf(BlockTree.Path path, byte[] bound) {
    Block leaf = path.block(1);
    byte[] end = path.end(1);
    return end != null && Interpolation.isInUpperHalf(leaf.first(), tail(bound), end)
        ? leaf.count() - walked(bound, ends.clippedTo(name(end)))
        : walked(nameFrom(leaf.first()), bound);
  }

  /** Like {@link #rank}, for a name that is there. */
  public long rankOfName(byte[] name, long size) {
    BlockTree tree = size * DECODED_BYTES_PER_NAME <= elements.decodedBytesMax() ? takeTree(size) : null;
    if (tree == null) {
      return rank(name, size);
    }
    byte[] sought = tail(name);
    BlockTree.Path path = read(tree, () -> withWords(tree, tree.find(sought, rows::load)));
    LeafWords words = path.words();
    int inLeaf = words == null ? LeafWords.TIED : words.rankOf(Siblings.word(sought));
    return path.countBefore() + (inLeaf == LeafWords.TIED ? walkedInLeaf(path, name) : inLeaf);
  }

  private BlockTree.Path withWords(BlockTree tree, BlockTree.Path path) {
    if (path.words() == null && tree.countRank()) {
      Block leaf = path.block(1);
      LeafWords words = new LeafWords(leaf.children());
      try (ElementWalk walk = elements.walk(nameFrom(leaf.first()), ends.to())) {
        for (int i = 0; i < leaf.children() && walk.next(); i++) {
          words.add(Siblings.word(tail(walk.name())));
        }
      }
      path.words(words);
    }
    return path;
  }

  /** How many names lie in a range. @param to exclusive */
  public long count(byte[] from, byte[] to, long size) {
    if (root(size) == null) {
      return walked(from, to);
    }
    long few = walked(from, to, shape.names / NARROW);
    return few < shape.names / NARROW ? few : rank(to, size) - rank(from, size);
  }

  /** The name at a place. @param size count of all names, above the rank */
  public byte[] nameAt(long rank, long size) {
    if (size - rank <= shape.names / 2) {
      return nth(elements.walkBack(ends.from(), ends.to()), size - 1 - rank);
    }
    BlockTree tree = rank <= shape.names / 2 ? null : takeTree(size);
    if (tree == null) {
      return nth(elements.walk(nameFrom(FIRST), ends.to()), rank);
    }
    BlockTree.Path path = read(tree, () -> tree.findRank(rank, rows::load));
    return nth(elements.walk(nameFrom(path.block(1).first()), ends.to()), rank - path.countBefore());
  }

  /**
   * A range of names is about to be deleted. What is left of the blocks at its two ends becomes one, on each level.
   *
   * @param to exclusive
   * @param count how many names are in the range, above 0
   * @param size count of all names, with them
   */
  public void removing(byte[] from, byte[] to, long count, long size) {
    Root root = root(size);
    if (root == null) {
      return;
    }
    if (isTooSmall(size - count)) {
      drop();
      return;
    }
    List<Cut> cuts = cuts(root, from, to, size);
    Cut top = cuts.getLast();
    long topBlocks = kept(root.levels, FIRST, top, rows.levelTo(root.levels));
    int more = 0;
    for (Cut cut : cuts) {
      absorb(cut.from, cut.to);
      Block rest = cut.from.with(cut.before + cut.behind, cut.children + more);
      if (rest.level() > 1) {
        more = settle(root, rest);
      } else if (cut.children > shape.names && cut.before > 0 && cut.behind > 0) {
        more = part(cut, from, to);
      } else {
        more = mergeOrPut(root, rest);
      }
    }
    settleRoot(new Root(root.levels, (int) topBlocks + more), size - count);
  }

  /** Two blocks on either side of the range: its names are still there, so none can be split by walking. */
  private int part(Cut cut, byte[] from, byte[] to) {
    rows.put(cut.from.with(cut.before, cut.before));
    rows.put(new Block(1, parting(tail(from), tail(to)), cut.behind, (int) cut.behind));
    return 1;
  }

  /**
   * What a deleted range does on one level.
   *
   * @param from the block in which it begins; it takes what is left of the other
   * @param to the block in which it ends
   * @param before names that are left in the one
   * @param behind names that are left in the other
   * @param children that are left in both
   */
  private record Cut(Block from, Block to, long before, long behind, long children) {}

  private List<Cut> cuts(Root root, byte[] from, byte[] to, long size) {
    long fromRank = rank(from, size);
    long toRank = rank(to, size);
    List<Cut> cuts = new ArrayList<>();
    for (int level = 1; level <= root.levels; level++) {
      Block first = rows.at(level, tail(from));
      Block last = lastBefore(level, to);
      byte[] end = rows.endOf(last);
      long before = fromRank - rank(name(first.first()), size);
      long behind = end == null ? size - toRank : rank(name(end), size) - toRank;
      long children = before + behind;
      if (level > 1) {
        byte[] childrenTo = end == null ? rows.levelTo(level - 1) : rows.key(level - 1, end);
        children = kept(level - 1, first.first(), cuts.getLast(), childrenTo);
      }
      cuts.add(new Cut(first, last, before, behind, children));
    }
    return cuts;
  }

  /** How many blocks of a level a cut leaves, from a first name to an end. */
  private long kept(int level, byte[] first, Cut cut, byte[] to) {
    return walked(rows.key(level, first), rows.key(cut.from)) + 1 + walked(after(rows.key(cut.to)), to);
  }

  /** The block in which the last name before a bound lies. */
  private Block lastBefore(int level, byte[] bound) {
    boolean all = Arrays.compareUnsigned(bound, new byte[]{(byte) (names + 1)}) >= 0;
    return rows.last(level, rows.key(level, FIRST), all ? rows.levelTo(level) : rows.key(level, tail(bound)));
  }

  /** Adds to the counts along a path, and returns the tree to the store unless its height changes. */
  private void change(BlockTree tree, BlockTree.Path path, int by, long size) {
    Root root = new Root(tree.levels(), tree.topBlocks());
    int more = by;
    for (int level = 1; level <= root.levels; level++) {
      Block changed = path.block(level).grown(by, more);
      more = by > 0 ? settle(root, changed) : mergeOrPut(root, changed);
      if (more == 0) {
        path.update(changed);
      } else {
        path.reload(level, rows::load);
      }
    }
    if (more == 0 || settleRoot(new Root(root.levels, root.blocks + more), size) == root.levels) {
      elements.keepDecoded(tree);
    }
  }

  /** Writes a block that has changed, in two or with a neighbour if need be; returns by how many blocks there are more. */
  private int settle(Root root, Block block) {
    if (block.children() > shape.most(block.level())) {
      split(block);
      return 1;
    }
    return mergeOrPut(root, block);
  }

  /** Never splits, not even an oversized block of an earlier release: during a removal, the stored names do not match the counts. */
  private int mergeOrPut(Root root, Block block) {
    if (block.children() < shape.most(block.level()) / 4 && merge(root, block)) {
      return -1;
    }
    rows.put(block);
    return 0;
  }

  private void split(Block block) {
    int half = block.children() / 2;
    long count = 0;
    byte[] before = FIRST;
    byte[] parting = FIRST;
    boolean ofNames = block.level() == 1;
    try (ElementWalk walk = ofNames
        ? elements.walk(nameFrom(block.first()), ends.to())
        : elements.walk(rows.key(block.level() - 1, block.first()), rows.levelTo(block.level() - 1))) {
      for (int i = 0; i <= half && walk.next(); i++) {
        if (i < half) {
          count += ofNames ? 1 : countOf(walk.value());
          before = ofNames ? tail(walk.name()) : before;
        } else {
          parting = ofNames ? parting(before, tail(walk.name())) : firstOf(walk.name());
        }
      }
    }
    rows.put(block.with(count, half));
    rows.put(new Block(block.level(), parting, block.count() - count, block.children() - half));
  }

  /** Joins a block with a neighbour under the same block of the next level, if both together are small. */
  private boolean merge(Root root, Block block) {
    byte[] from = rows.key(block.level(), FIRST);
    byte[] to = rows.levelTo(block.level());
    if (block.level() < root.levels) {
      Block above = rows.at(block.level() + 1, block.first());
      byte[] end = rows.endOf(above);
      from = rows.key(block.level(), above.first());
      to = end == null ? to : rows.key(block.level(), end);
    }
    if (Arrays.compareUnsigned(rows.key(block), from) > 0) {
      return join(rows.last(block.level(), from, rows.key(block)), block);
    }
    Block next = rows.first(after(rows.key(block)), to);
    return next != null && join(block, next);
  }

  private boolean join(Block left, Block right) {
    boolean oneIsEmpty = left.children() == 0 || right.children() == 0;
    if (!oneIsEmpty && left.children() + right.children() > shape.most(left.level()) / 4 * 3) {
      return false;
    }
    absorb(left, right);
    rows.put(left.joined(right));
    return true;
  }

  /**
   * Deletes the blocks of which one takes the place, up to another. At the ends of a level it is one range with what was
   * deleted there before: names mostly go from the ends, and each walk would step over all the blocks that went along.
   */
  private void absorb(Block left, Block right) {
    if (Arrays.equals(left.first(), right.first())) {
      return;
    }
    byte[] from = after(rows.key(left));
    if (rows.endOf(right) == null) {
      elements.deleteRange(from, rows.levelTo(left.level()));
    } else if (left.first().length == 0) {
      elements.deleteRange(from, after(rows.key(right)));
    } else {
      delete(from, after(rows.key(right)));
    }
  }

  /** Writes how many blocks the highest level has; too many of them get a level above, and one alone needs none. Returns the levels. */
  private int settleRoot(Root changed, long size) {
    Root root = changed;
    if (root.blocks > shape.blocks) {
      split(new Block(root.levels + 1, FIRST, size, root.blocks));
      root = new Root(root.levels + 1, 2);
    }
    while (root.blocks == 1 && root.levels > 1) {
      Block highest = rows.at(root.levels, FIRST);
      elements.delete(rows.key(highest));
      root = new Root(root.levels - 1, highest.children());
    }
    put(root);
    return root.levels;
  }

  /** Makes the index in one walk over the names, and one over each level. */
  private void build() {
    int level = 1;
    int blocks = buildLevel(1, shape.names / 2, elements.walk(ends.from(), ends.to()));
    while (blocks > shape.blocks) {
      level++;
      blocks = buildLevel(level, shape.blocks / 2,
          elements.walk(rows.key(level - 1, FIRST), rows.levelTo(level - 1)));
    }
    put(new Root(level, blocks));
  }

  /** Groups the children that a walk finds; returns how many blocks that makes. */
  private int buildLevel(int level, int children, ElementWalk walk) {
    int blocks = 0;
    try (walk) {
      Block block = new Block(level, FIRST, 0, 0);
      byte[] before = FIRST;
      while (walk.next()) {
        byte[] child = level == 1 ? tail(walk.name()) : firstOf(walk.name());
        if (block.children() == children) {
          rows.put(block);
          blocks++;
          block = new Block(level, level == 1 ? parting(before, child) : child, 0, 0);
        }
        block = block.with(block.count() + (level == 1 ? 1 : countOf(walk.value())), block.children() + 1L);
        before = child;
      }
      rows.put(block);
    }
    return blocks + 1;
  }

  private void drop() {
    delete(new byte[]{part}, new byte[]{(byte) (part + 1)});
  }

  private void delete(byte[] from, byte[] to) {
    byte[] rest = from;
    int deleted = 0;
    try (ElementWalk walk = elements.walk(from, to)) {
      while (deleted++ < FEW && walk.next()) {
        elements.delete(walk.name());
        rest = after(walk.name());
      }
      if (deleted <= FEW) {
        return;
      }
    }
    elements.deleteRange(rest, to);
  }

  private boolean isTooSmall(long size) {
    return size <= shape.unindexed / 4;
  }

  /** Null: there is no index. */
  private @Nullable Root root(long size) {
    byte[] found = isTooSmall(size) ? null : elements.get(new byte[]{part});
    if (found == null) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(found);
    return new Root(in.get(), in.getInt());
  }

  private void put(Root root) {
    elements.put(new byte[]{part},
        ByteBuffer.allocate(ROOT_BYTES).put((byte) root.levels).putInt(root.blocks).array());
  }

  /** Null: there is no index. A command that fails before it returns the tree thereby discards it. */
  private @Nullable BlockTree takeTree(long size) {
    Elements.DecodedRows kept = held == null ? elements.takeDecoded() : held;
    held = null;
    if (!isTooSmall(size) && kept instanceof BlockTree cached) {
      return cached;
    }
    Root root = root(size);
    return root == null ? null : new BlockTree(part, names, rows.load(root.levels, FIRST, null));
  }

  /** A search that misses the cache or runs out of time leaves the tree valid. */
  private BlockTree.Path read(BlockTree tree, Supplier<BlockTree.Path> search) {
    try {
      return search.get();
    } finally {
      elements.keepDecoded(tree);
    }
  }

  private long walked(byte[] from, byte[] to) {
    return walked(from, to, Long.MAX_VALUE);
  }

  private long walked(byte[] from, byte[] to, long most) {
    long count = 0;
    try (ElementWalk walk = elements.walk(from, to)) {
      while (count < most && walk.next()) {
        count++;
      }
    }
    return count;
  }

  private static byte[] nth(ElementWalk steps, long n) {
    try (ElementWalk walk = steps) {
      for (long i = 0; walk.next(); i++) {
        if (i == n) {
          return walk.name();
        }
      }
    }
    throw new IllegalStateException("the collection has fewer names than its size says");
  }

  /** A name without its first byte, which all have alike. */
  private static byte[] tail(byte[] name) {
    return Arrays.copyOfRange(name, 1, name.length);
  }

  /** Where to begin a walk over the names of a block. */
  private byte[] nameFrom(byte[] first) {
    return ends.clippedFrom(name(first));
  }

  private byte[] name(byte[] tail) {
    return ByteBuffer.allocate(1 + tail.length).put(names).put(tail).array();
  }

  /** The shortest that is greater than one name and no greater than the next. */
  private static byte[] parting(byte[] before, byte[] next) {
    return Arrays.copyOf(next, Arrays.mismatch(before, next) + 1);
  }

}
