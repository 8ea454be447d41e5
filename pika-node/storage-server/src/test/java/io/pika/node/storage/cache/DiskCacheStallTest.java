package io.pika.node.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.storage.file.ReadMode;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DiskCacheStallTest {
  private static final int BYTES = 4096;
  /** Leaves room for the header of its file. */
  private static final int CONTENT_BYTES = 4000;

  /** The heartbeat reads the size, and the manager would take its absence for a dead node. */
  @ParameterizedTest
  @ValueSource(strings = {"object deleted", "cache full"})
  void aBlockedDeleteHoldsUpNeitherTheSizeNorAHit(String cause, @TempDir Path directory) throws Exception {
    CompletableFuture<Path> deleting = new CompletableFuture<>();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    DiskCache cache = new DiskCache(directory, 2 * BYTES, file -> {
      deleting.complete(file);
      resumed.join();
    });
    write(cache, "old");
    write(cache, "kept");
    Thread evicting = Thread.ofVirtual()
        .start(cause.equals("cache full") ? () -> write(cache, "new") : () -> cache.evict("old"));
    try {
      assertThat(deleting.get(1, TimeUnit.MINUTES)).exists();
      assertThat(CompletableFuture.supplyAsync(cache::usedBytes).get(1, TimeUnit.MINUTES))
          .isEqualTo(cause.equals("cache full") ? 2 * BYTES : BYTES);
      assertThat(cache.read("kept", 0, BYTES, Access.POINT, ReadMode.BLOCKING)).hasSize(CONTENT_BYTES);
    } finally {
      resumed.complete(true);
      evicting.join();
    }
  }

  private static void write(DiskCache cache, String object) {
    cache.writeWhole(object, ByteBuffer.allocate(CONTENT_BYTES), Access.POINT, new TableUsage());
  }
}
