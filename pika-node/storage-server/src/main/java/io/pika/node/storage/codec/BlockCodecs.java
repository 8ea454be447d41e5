package io.pika.node.storage.codec;

import io.pika.core.encryption.DataKey;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.encryption.DecryptionKeys;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes blocks of version 4, with a bounded pool of ciphers, zstd contexts and buffers. Thread-safe, and never waits. */
public final class BlockCodecs {
  private static final int MAX_IDLE = 2 * Math.max(4, Runtime.getRuntime().availableProcessors());

  /** The most recently used one is last, and the likeliest to be in the processor's cache. */
  private final Deque<BlockCodec> idle = new ArrayDeque<>();

  /** Appends a block to the content of an object. A null key leaves it unencrypted. */
  public BlockRef encode(Block type, ByteBuffer raw, @Nullable DataKey key, String object, Spool out)
      throws StorageException {
    BlockCodec codec = take();
    try {
      return codec.encode(type, raw, key, object, out);
    } catch (LinkageError e) {
      throw unloadable(e);
    } finally {
      release(codec);
    }
  }

  /** Appends the raw content of a block whose checksum and type were verified. */
  public void decode(ByteBuffer stored, DecryptionKeys keys, String object, long offset, Spool out)
      throws StorageException {
    BlockCodec codec = take();
    try {
      codec.decode(stored, keys, object, offset, out);
    } catch (LinkageError e) {
      throw unloadable(e);
    } finally {
      release(codec);
    }
  }

  /** Whether a block decodes to no more than a spool keeps on the heap. */
  public static boolean isSmall(ByteBuffer stored) {
    return BlockCodec.isSmall(stored);
  }

  private static StorageException unloadable(LinkageError cause) {
    return StorageException
        .unavailable("zstd's native library cannot be loaded (" + cause + "); it is unpacked into "
            + System.getProperty("java.io.tmpdir") + ", which must be writable and not mounted noexec");
  }

  private BlockCodec take() {
    BlockCodec codec;
    synchronized (this) {
      codec = idle.pollLast();
    }
    return codec == null ? new BlockCodec() : codec;
  }

  private void release(BlockCodec codec) {
    synchronized (this) {
      if (idle.size() < MAX_IDLE) {
        idle.addLast(codec);
        return;
      }
    }
    codec.close();
  }
}
