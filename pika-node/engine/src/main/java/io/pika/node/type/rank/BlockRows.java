package io.pika.node.type.rank;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and writes the stored blocks of a {@link RankIndex}, whose row names begin with the byte {@code part}. */
record BlockRows(Elements elements, byte part) {
  Siblings load(int level, byte[] from, byte @Nullable [] to) {
    List<Block> blocks = new ArrayList<>();
    try (ElementWalk walk = elements.walk(key(level, from), to == null ? levelTo(level) : key(level, to))) {
      while (walk.next()) {
        blocks.add(block(walk));
      }
    }
    return new Siblings(level, blocks);
  }

  /** The block in which a name lies. */
  Block at(int level, byte[] name) {
    return last(level, key(level, Elements.FROM_START), after(key(level, name)));
  }

  Block last(int level, byte[] from, byte[] to) {
    try (ElementWalk walk = elements.walkBack(from, to)) {
      if (!walk.next()) {
        throw new IllegalStateException("the index has no block of level " + level + " there");
      }
      return block(walk);
    }
  }

  private static Block block(ElementWalk walk) {
    byte[] name = walk.name();
    return Block.decode(name[1], firstOf(name), walk.value());
  }

  void put(Block block) {
    elements.put(key(block), block.encode());
  }

  @Nullable
  Block first(byte[] from, byte[] to) {
    try (ElementWalk walk = elements.walk(from, to)) {
      return walk.next() ? block(walk) : null;
    }
  }

  /** The first name of the next block of the level; null: there is none. */
  byte @Nullable [] endOf(Block block) {
    Block next = first(after(key(block)), levelTo(block.level()));
    return next == null ? null : next.first();
  }

  byte[] key(Block block) {
    return key(block.level(), block.first());
  }

  byte[] key(int level, byte[] first) {
    return ByteBuffer.allocate(2 + first.length).put(part).put((byte) level).put(first).array();
  }

  byte[] levelTo(int level) {
    return new byte[]{part, (byte) (level + 1)};
  }

  static byte[] firstOf(byte[] key) {
    return Arrays.copyOfRange(key, 2, key.length);
  }

  static long countOf(byte[] block) {
    return ByteBuffer.wrap(block).getLong();
  }

  /** The least name that is greater than this one. */
  static byte[] after(byte[] name) {
    return Arrays.copyOf(name, name.length + 1);
  }
}
