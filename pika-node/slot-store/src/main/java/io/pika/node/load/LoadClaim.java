package io.pika.node.load;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.collection.DocumentIndexer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The row that says which attempt may load a slot. It stays afterwards, so that no earlier attempt can write to the finished table.
 *
 * <pre>| version = 1 | attempt u64 | checkpoint |</pre>
 */
record LoadClaim(long attempt, Bytes checkpoint) {
  /** Indexes have the numbers up to 128. */
  private static final long COLLECTION = DocumentIndexer.RESERVED_COLLECTIONS - 1;
  private static final byte[] NAME = {'a'};
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 1 + Long.BYTES;

  static @Nullable LoadClaim find(KeySpace keys) {
    byte[] row = keys.elements(COLLECTION).get(NAME);
    if (row == null) {
      return null;
    }
    if (row[0] != VERSION) {
      throw new IllegalStateException("a load claim has format " + row[0] + ", which needs a newer version");
    }
    return new LoadClaim(ByteBuffer.wrap(row).getLong(1),
        Bytes.of(Arrays.copyOfRange(row, HEADER_BYTES, row.length)));
  }

  void store(KeySpace keys) {
    keys.elements(COLLECTION).put(NAME, ByteBuffer.allocate(HEADER_BYTES + checkpoint.size()).put(VERSION)
        .putLong(attempt).put(checkpoint.array()).array());
  }
}
