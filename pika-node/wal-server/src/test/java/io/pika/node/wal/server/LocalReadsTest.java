package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class LocalReadsTest {
  @Test
  void blockedReadsComeBackEmptyAndHoldABoundedNumberOfThreads() {
    CompletableFuture<ByteBuffer> disk = new CompletableFuture<>();
    AtomicInteger started = new AtomicInteger();
    try (LocalReads reads = new LocalReads((_, _, _) -> {
      started.incrementAndGet();
      return disk.join();
    }, Duration.ofMillis(10))) {
      for (int i = 0; i < 2 * LocalReads.MAX_READS; i++) {
        assertThat(reads.read(1, 1, 0).remaining()).isZero();
      }
      WalCluster.eventually(() -> assertThat(started).hasValue(LocalReads.MAX_READS));

      disk.complete(ByteBuffer.allocate(5));
      WalCluster.eventually(() -> assertThat(reads.read(1, 1, 0).remaining()).isEqualTo(5));
    }
  }
}
