package io.pika.node.type.rank;

import java.nio.ByteBuffer;

/**
 * A node of a {@link RankIndex}.
 *
 * <pre>| count u64 | children u32 | optional bytes, which are ignored and dropped at the next write |</pre>
 *
 * @param children names on level 1, and blocks of the level below on the others
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and on a hot path
record Block(int level, byte[] first, long count, int children) {
  private static final int BYTES = 12;

  static Block decode(int level, byte[] first, byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    return new Block(level, first, in.getLong(), in.getInt());
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES).putLong(count).putInt(children).array();
  }

  Block with(long otherCount, long otherChildren) {
    return new Block(level, first, otherCount, (int) otherChildren);
  }

  Block joined(Block next) {
    return grown(next.count, next.children);
  }

  Block grown(long names, int moreChildren) {
    return with(count + names, (long) children + moreChildren);
  }
}
