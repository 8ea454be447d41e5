package io.pika.node.encryption;

import io.pika.core.encryption.DataKey;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Wraps a whole {@link Block}, so compression comes first and a ranged GET still reads one block. The ciphertext is bound to its object
 * and offset. The checksum tells a damaged cache file from a damaged object without a key.
 *
 * <pre>| magic u32 | version u32 = 3 | {@link DataKey} message | CRC32C u32 of all before it |</pre>
 */
public final class EncryptedBlock {
  private EncryptedBlock() {}

  /** Appends the encrypted form of a block to the content of an object. */
  public static BlockRef encrypt(ByteBuffer block, DataKey key, String object, Spool out) {
    int offset = out.size();
    CRC32C crc = new CRC32C();
    Consumer<ByteBuffer> sink = bytes -> {
      out.write(bytes);
      crc.update(bytes);
    };
    sink.accept(ByteBuffer.allocate(Block.HEADER_BYTES).putInt(block.getInt(0))
        .putInt(Block.ENCRYPTED_VERSION).flip());
    Streams.encrypt(key, place(object, offset), Streams.reading(List.of(block.duplicate()).iterator()), sink);
    out.writeInt((int) crc.getValue());
    return BlockRef.newBuilder().setObject(object).setOffset(offset).setLength(out.size() - offset)
        .setChecksum((int) crc.getValue()).build();
  }

  /** Appends the block inside one that {@link Block#isEncrypted}. */
  public static void decrypt(ByteBuffer stored, DecryptionKeys keys, String object, long offset, Spool out)
      throws StorageException {
    ByteBuffer message = stored.slice(Block.HEADER_BYTES,
        stored.limit() - Block.HEADER_BYTES - Block.TRAILER_BYTES);
    Streams.decrypt(keys, place(object, offset), Streams.reading(List.of(message).iterator()),
        "object " + object, out::write);
  }

  private static byte[] place(String object, long offset) {
    return ("block " + offset + " " + object).getBytes(StandardCharsets.UTF_8);
  }
}
