package io.pika.node.type.rank;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link RankIndex}. Its hints let an update find the ancestors by point lookups instead of seeks.
 *
 * <pre>| count u64 | children u32 | optional: version u8 | parent length u8 | parent | covered |</pre>
 *
 * <p>Hints are optional in both directions: earlier releases ignore them, and drop them when they rewrite a block.
 *
 * @param children names on level 1, and blocks of the level below on the others
 * @param parent the first name of the parent; may be stale
 * @param covered the block reaches at least to this name. Always true, because whatever shrinks a block drops its hints
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and on a hot path
record Block(int level, byte[] first, long count, int children, byte[] parent, byte[] covered) {
  private static final int FIXED_BYTES = 12;
  private static final byte HINTS_VERSION = 1;
  private static final int MAX_HINT_BYTES = 64;
  private static final byte[] NO_HINT = {};

  Block(int level, byte[] first, long count, int children) {
    this(level, first, count, children, NO_HINT, NO_HINT);
  }

  static Block decode(int level, byte[] first, byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    long count = in.getLong();
    int children = in.getInt();
    if (!in.hasRemaining() || in.get() != HINTS_VERSION) {
      return new Block(level, first, count, children);
    }
    byte[] parent = new byte[in.get()];
    in.get(parent);
    return new Block(level, first, count, children, parent,
        Arrays.copyOfRange(value, in.position(), value.length));
  }

  byte[] encode() {
    int hintBytes = parent.length + covered.length;
    if (hintBytes == 0 || hintBytes > MAX_HINT_BYTES) {
      return ByteBuffer.allocate(FIXED_BYTES).putLong(count).putInt(children).array();
    }
    return ByteBuffer.allocate(FIXED_BYTES + 2 + hintBytes).putLong(count).putInt(children).put(HINTS_VERSION)
        .put((byte) parent.length).put(parent).put(covered).array();
  }

  /** For a block whose range changes. */
  Block with(long otherCount, long otherChildren) {
    return new Block(level, first, otherCount, (int) otherChildren);
  }

  Block joined(Block next) {
    return with(count + next.count, (long) children + next.children);
  }

  /** For a block whose range stays. */
  Block grown(int names, int moreChildren, @Nullable Block above) {
    return new Block(level, first, count + names, children + moreChildren,
        above == null ? NO_HINT : above.first, covered);
  }

  boolean isKnownToCover(Block child) {
    return Arrays.compareUnsigned(first, child.first) <= 0
        && Arrays.compareUnsigned(child.first, covered) <= 0;
  }

  Block covering(Block child) {
    return isKnownToCover(child) ? this : new Block(level, first, count, children, parent, child.first);
  }
}
