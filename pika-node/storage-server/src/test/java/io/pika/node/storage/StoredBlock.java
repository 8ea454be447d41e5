package io.pika.node.storage;

import io.pika.node.storage.format.Block;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A block of an object, found by its header without an index or a key. */
record StoredBlock(Block type, int version, int offset, int length) {
  /** In the order of their offsets. No test value contains a block header. */
  static List<StoredBlock> in(byte[] object) {
    List<StoredBlock> blocks = new ArrayList<>();
    ByteBuffer bytes = ByteBuffer.wrap(object);
    Block[] types = Block.values();
    int end = object.length;
    for (int at = object.length - Block.HEADER_BYTES; at >= 0; at--) {
      int version = bytes.getInt(at + Integer.BYTES);
      for (int i = 0; version >= 1 && version <= Block.SEGMENTED_VERSION && i < types.length; i++) {
        if (bytes.getInt(at) == types[i].magic()) {
          blocks.add(new StoredBlock(types[i], version, at, end - at));
          end = at;
        }
      }
    }
    return blocks.reversed();
  }

  static List<StoredBlock> in(byte[] object, Block type) {
    return in(object).stream().filter(block -> block.type() == type).toList();
  }

  static List<StoredBlock> in(FakeObjectStore store) {
    return store.objects.values().stream().flatMap(object -> in(object).stream()).toList();
  }

  /** Changes one bit in the middle of the block. */
  void damage(byte[] object) {
    object[offset + length / 2] ^= 1;
  }
}
