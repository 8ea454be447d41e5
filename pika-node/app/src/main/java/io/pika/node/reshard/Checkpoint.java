package io.pika.node.reshard;

import io.pika.core.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * How far a copy is: the target has the source's keys before {@code (slot, nextKey)}, as of an offset. It is stored in the target's slot 0,
 * so it is encrypted with the table and never ahead of the data.
 *
 * <pre>| version = 1 | WAL recovery u32 | offset u64 | verified u8 | slot u32 | next key |</pre>
 *
 * @param walRecovery of the source's WAL group; a later one voids the offset
 * @param slot of the source; its slot count once all keys are copied
 */
record Checkpoint(int walRecovery, long offset, boolean verified, int slot, Bytes nextKey) {
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 18;
  /** The start of a key sorts before it, so a later attempt only copies some keys again. */
  private static final int MAX_KEY_BYTES = 1024;

  static Checkpoint start(int walRecovery, long offset) {
    return new Checkpoint(walRecovery, offset, false, 0, Bytes.EMPTY);
  }

  boolean covers(int sourceSlot, Bytes key) {
    return sourceSlot < slot || (sourceSlot == slot && key.compareTo(nextKey) < 0);
  }

  Checkpoint at(long laterOffset) {
    return new Checkpoint(walRecovery, laterOffset, verified, slot, nextKey);
  }

  Checkpoint upTo(int laterSlot, Bytes key) {
    return new Checkpoint(walRecovery, offset, verified, laterSlot, key);
  }

  Checkpoint asVerified() {
    return new Checkpoint(walRecovery, offset, true, slot, nextKey);
  }

  byte[] encode() {
    int keyBytes = Math.min(nextKey.size(), MAX_KEY_BYTES);
    return ByteBuffer.allocate(HEADER_BYTES + keyBytes).put(VERSION).putInt(walRecovery).putLong(offset)
        .put((byte) (verified ? 1 : 0)).putInt(slot).put(nextKey.array(), 0, keyBytes).array();
  }

  /** Empty if the copy has to start from the beginning. */
  static Optional<Checkpoint> decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return !in.hasRemaining() || in.get() != VERSION
        ? Optional.empty()
        : Optional.of(new Checkpoint(in.getInt(), in.getLong(), in.get() == 1, in.getInt(),
            Bytes.of(Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length))));
  }
}
