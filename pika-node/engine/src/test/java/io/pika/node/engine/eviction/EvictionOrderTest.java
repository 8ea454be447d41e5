package io.pika.node.engine.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.EvictionPolicy;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.Entry;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which keys go when writes outrun the evictor. */
class EvictionOrderTest {
  private static final int TABLE = 1;
  private static final int LATE_KEYS = 600;
  private static final long SOON_MS = Instant.parse("2100-01-01T00:00:00Z").toEpochMilli();

  private final EngineBench bench;
  private final SlotExecutor executor;
  private final TableEvictor evictor;

  EvictionOrderTest(@TempDir Path directory) {
    bench = new EngineBench(directory);
    executor = bench.executor();
    evictor = new TableEvictor(
        new Evictor(executor, InstantSource.system(), _ -> CompletableFuture.completedFuture(0L)), executor,
        TABLE, new EvictionRule(EvictionPolicy.VOLATILE_TTL, List.of(0), 1, 2 << 20, 1, 0));
  }

  @AfterEach
  void close() {
    executor.workers().close();
    bench.close();
  }

  @Test
  void keysOfABurstThatExpireSoonerGoBeforeOlderKeys() throws Exception {
    write("late:", LATE_KEYS, SOON_MS + 1000);
    settle();

    write("soon:", 3000, SOON_MS);
    settle();

    assertThat(executor.store().keys(TABLE, 0, 0)).isBetween(1800L, 2100L);
    bench.bench.run(TABLE, 0, keys -> assertThat(IntStream.range(0, LATE_KEYS)
        .filter(i -> keys.findHead(StoreBench.bytes("late:" + i)) != null).count()).isEqualTo(LATE_KEYS));
  }

  private void write(String prefix, int count, long expireAtMs) throws Exception {
    for (int i = 0; i < count; i++) {
      byte[] key = StoreBench.bytes(prefix + i);
      bench.bench.run(TABLE, 0, keys -> keys.put(key, Entry.string(new byte[1000], expireAtMs)));
    }
  }

  private void settle() {
    for (int steps = 0; evictor.step(); steps++) {
      assertThat(steps).isLessThan(10_000);
    }
  }
}
