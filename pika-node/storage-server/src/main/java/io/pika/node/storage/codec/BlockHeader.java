package io.pika.node.storage.codec;

import io.pika.core.encryption.KeyId;
import io.pika.node.storage.format.Block;
import java.nio.ByteBuffer;
import java.util.Optional;

/** What the first bytes of a block tell without its key. */
public final class BlockHeader {
  private BlockHeader() {}

  /** The key that encrypts the first block of an object; empty if there is none. The block's checksum is not verified. */
  public static Optional<KeyId> keyOf(ByteBuffer object) {
    if (object.limit() <= Block.HEADER_BYTES + KeyId.BYTES) {
      return Optional.empty();
    }
    int version = object.getInt(Integer.BYTES);
    boolean encrypted = version == Block.ENCRYPTED_VERSION
        || (version == Block.SEGMENTED_VERSION && object.get(Block.HEADER_BYTES) != 0);
    // In both versions, one byte lies between the header and the id.
    return encrypted
        ? Optional.of(KeyId.read(object.slice(Block.HEADER_BYTES + 1, KeyId.BYTES)))
        : Optional.empty();
  }
}
