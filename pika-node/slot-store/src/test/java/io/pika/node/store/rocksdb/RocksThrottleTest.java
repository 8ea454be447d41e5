package io.pika.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.rate.WorkKind;
import io.pika.node.admission.AdmissionController;
import io.pika.node.admission.AdmissionPolicy;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.engine.EngineMaintenance;
import io.pika.node.store.engine.EngineRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class RocksThrottleTest {
  private static final EngineRange ALL = new EngineRange(new byte[]{0}, new byte[]{2});
  /** A hundred kilobytes a second, at which the compaction would outlast the test. */
  private static final double TINY_SHARE = 0.001;

  private final AdmissionController admission = new AdmissionController(() -> 0);
  private final Random random = new Random(1);

  @Test
  void aCompactionYieldsToClientsUntilLevel0FillsUp(@TempDir Path directory) throws Exception {
    try (RocksEngine engine = new RocksEngine(directory, StoreOptions.DEFAULT);
        EngineMaintenance.Compaction compaction = engine.maintenance().newCompaction(ALL)) {
      engine.submitTo(admission);
      admission.review();
      flush(engine, 16_000);
      flush(engine, 16_000);
      admission.configure(new AdmissionPolicy(Duration.ofMillis(1), TINY_SHARE, 1));
      admission.servedClients(Duration.ofSeconds(1));
      admission.review();

      CompletableFuture<Void> compacted = CompletableFuture.runAsync(compaction::run,
          task -> Thread.ofPlatform().start(task));
      assertThatThrownBy(() -> compacted.get(2, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
      while (!compacted.isDone()) {
        flush(engine, 1000);
        admission.review();
      }
      assertThat(compacted).isCompleted();
      assertThat(admission.status(WorkKind.COMPACTION).cpuNanos()).isPositive();
    }
  }

  private void flush(RocksEngine engine, int kilobytes) {
    try (EngineBatch batch = engine.newBatch()) {
      for (int i = 0; i < kilobytes; i++) {
        byte[] value = new byte[1024];
        random.nextBytes(value);
        value[0] = 1;
        batch.put(Arrays.copyOf(value, 16), value);
      }
      batch.commit();
    }
    engine.flush();
  }
}
