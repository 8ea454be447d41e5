package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.ChunkRef;
import java.nio.ByteBuffer;

/** Unsigned byte order for keys in buffers at position 0, and the shortened keys of the index. */
final class Keys {
  /** Part of the object format. */
  private static final int BOUND_BYTES = 128;

  private Keys() {}

  static int compare(ByteBuffer left, ByteBuffer right) {
    int at = left.mismatch(right);
    return at < 0 || at == left.limit() || at == right.limit()
        ? left.limit() - right.limit()
        : Byte.compareUnsigned(left.get(at), right.get(at));
  }

  /** What the index keeps of a key. */
  static ByteBuffer bound(ByteBuffer key) {
    return key.slice(0, Math.min(key.limit(), BOUND_BYTES));
  }

  /** Whether a key is certainly greater than all keys of a chunk. */
  static boolean isAfter(ByteBuffer key, ChunkRef chunk) {
    return compare(bound(key), chunk.getLastKey().asReadOnlyByteBuffer().slice()) > 0;
  }
}
