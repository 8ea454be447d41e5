package io.pika.node.engine.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.pika.core.model.EvictionPolicy;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogOptions;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.engine.FakeRemoteEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a large serverless table learns its size after a wake. */
class TableEvictorTest {
  private static final int TABLE = 1;
  private static final int KEYS = TableEvictor.MAX_KEYS_TO_SWEEP + 1000;
  /** A row's lengths, a key of 7 bytes with its prefix, and an entry of 9 bytes without a value. */
  private static final long BYTES = KEYS * 25L;
  private static final long BUDGET_BYTES = BYTES * 100 / 93;

  private final FakeRemoteEngine engine = new FakeRemoteEngine();
  private final EngineBench bench;
  private final SlotExecutor executor;

  TableEvictorTest(@TempDir Path directory) throws Exception {
    StoreOptions options = new StoreOptions(new LogOptions(FsyncMode.NO, 16 << 20, false), 64 << 20, 0, 0,
        1 << 20, 1 << 20, 64, Duration.ZERO, Duration.ZERO, 1 << 20);
    bench = new EngineBench(new StoreBench(directory, options, (_, _) -> engine));
    engine.missPercent = 0;
    add(0, KEYS);
    bench.bench.store().flush();
    bench.bench.reopen();
    executor = bench.executor();
    engine.missPercent = 100;
    engine.roundTrips.set(0);
  }

  @AfterEach
  void close() {
    executor.workers().close();
    bench.close();
  }

  @Test
  void theMeteredSizeReplacesTheFirstSweep() {
    TableEvictor evictor = evictor(CompletableFuture.completedFuture(BYTES));

    settle(evictor);

    assertThat(evictor.estimatedBytes()).isCloseTo(BYTES, withinPercentage(0.1));
    assertThat(engine.roundTrips).hasValue(0);
  }

  @Test
  void aMeteredSizeAboveTheTargetEvictsNothingByItself() {
    settle(evictor(CompletableFuture.completedFuture(BUDGET_BYTES - 100)));
    settle(evictor(CompletableFuture.completedFuture(2 * BUDGET_BYTES)));

    assertThat(executor.store().keys(TABLE, 0, 0)).isEqualTo(KEYS);
  }

  @Test
  void growthIsEvictedAfterAMeteredStart() throws Exception {
    TableEvictor evictor = evictor(CompletableFuture.completedFuture(BYTES));
    settle(evictor);
    engine.missPercent = 0;
    add(KEYS, KEYS + 5000);

    settle(evictor);

    assertThat(executor.store().keys(TABLE, 0, 0)).isCloseTo(KEYS * 95L / 93, withinPercentage(1));
  }

  @Test
  void aMeteredSizeThatIncludesDeletedValuesEvictsNothing() throws Exception {
    TableEvictor evictor = evictor(CompletableFuture.completedFuture(10 * BYTES), 10 * BUDGET_BYTES);
    settle(evictor);
    engine.missPercent = 0;
    add(KEYS, KEYS + 5000);

    settle(evictor);

    assertThat(executor.store().keys(TABLE, 0, 0)).isEqualTo(KEYS + 5000);
  }

  @Test
  void withoutAManagerTheTableIsSwept() {
    TableEvictor evictor = evictor(CompletableFuture.failedFuture(new IllegalStateException("no manager")));

    settle(evictor);

    assertThat(evictor.estimatedBytes()).isCloseTo(BYTES, withinPercentage(1));
  }

  private void add(int from, int to) throws Exception {
    for (int done = from; done < to; done += 1000) {
      int first = done;
      bench.bench.run(TABLE, 0, keys -> IntStream.range(first, first + 1000).forEach(
          i -> keys.put(StoreBench.bytes(Integer.toString(1_000_000 + i)), Entry.string(new byte[0], 0))));
    }
  }

  private TableEvictor evictor(CompletableFuture<Long> metered) {
    return evictor(metered, BUDGET_BYTES);
  }

  private TableEvictor evictor(CompletableFuture<Long> metered, long budgetBytes) {
    return new TableEvictor(new Evictor(executor, InstantSource.system(), _ -> metered), executor, TABLE,
        new EvictionRule(EvictionPolicy.ALLKEYS_RANDOM, List.of(0), 1, budgetBytes, 1, 0));
  }

  private static void settle(TableEvictor evictor) {
    for (int steps = 0; evictor.step(); steps++) {
      assertThat(steps).isLessThan(10_000);
    }
  }
}
