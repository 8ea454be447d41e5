package io.pika.node.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockTest {
  /** The sizes lie around the smallest block that is sampled, and around the longest non-compressed deflate block. */
  @ParameterizedTest
  @ValueSource(ints = {0, 8191, 8192, 65_534, 65_535, 65_536, 2 * 65_535, 1_000_000})
  void incompressibleContentIsInflatedByZlibUnchanged(int size, @TempDir Path directory)
      throws StorageException {
    byte[] bytes = new byte[size + 3];
    new Random(size).nextBytes(bytes);
    ByteBuffer raw = ByteBuffer.wrap(bytes).position(3);
    try (Spool stored = new Spool(directory); Spool decoded = new Spool(directory)) {
      BlockRef block = Block.CHUNK.encode(raw, "object", stored);
      assertThat(Block.matches(block, stored.content())).isTrue();
      assertThat((long) stored.size()).isLessThanOrEqualTo(Block.maxStoredBytes(size));
      Block.CHUNK.decode(stored.content(), "object", decoded);
      assertThat(decoded.content()).isEqualTo(ByteBuffer.wrap(bytes, 3, size));
    }
  }
}
