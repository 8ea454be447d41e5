package io.pika.node.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpoolTest {
  private static final int POOL_BYTES = 8 << 20;

  @TempDir Path directory = Path.of("");
  private final BufferPool pool = new BufferPool(POOL_BYTES);
  private final AtomicLong fileBytes = new AtomicLong();
  private final Random random = new Random(1);

  private Spool newSpool() {
    return new Spool(directory, fileBytes::addAndGet, pool);
  }

  private ByteBuffer fill(Spool spool, int bytes) {
    byte[] content = new byte[bytes];
    random.nextBytes(content);
    for (int at = 0, count; at < bytes; at += count) {
      count = Math.min(bytes - at, 1 + random.nextInt(400_000));
      spool.write(ByteBuffer.wrap(content, at, count));
    }
    return ByteBuffer.wrap(content);
  }

  @Test
  void contentGoesToAFileOnlyWhileThePoolIsExhausted() {
    for (int round = 0; round < 2; round++) {
      try (Spool first = newSpool(); Spool second = newSpool()) {
        ByteBuffer inPool = fill(first, 4 << 20);
        assertThat(fileBytes).hasValue(0);
        ByteBuffer inFile = fill(second, 4 << 20);

        assertThat(first.content()).isEqualTo(inPool);
        assertThat(second.content()).isEqualTo(inFile);
        assertThat(fileBytes).hasValue(4 << 20);
        assertThat(pool.heapBytes()).isLessThanOrEqualTo(POOL_BYTES);
      }
    }
  }

  @Test
  void closingTwiceDoesNotLendABufferTwice() {
    Spool closed = newSpool();
    fill(closed, 500_000);
    closed.close();
    closed.close();

    try (Spool first = newSpool(); Spool second = newSpool()) {
      ByteBuffer written = fill(first, 500_000);
      fill(second, 500_000);
      assertThat(first.content()).isEqualTo(written);
    }
  }

  @Test
  void anIdlePoolFreesItsBuffers() {
    try (Spool spool = newSpool()) {
      ByteBuffer written = fill(spool, 1000);
      spool.offload();
      assertThat(spool.content()).isEqualTo(written);
    }
    assertThat(pool.heapBytes()).isPositive();

    for (int second = 0; second < 10; second++) {
      pool.sweep();
    }
    assertThat(pool.heapBytes()).isZero();
  }
}
