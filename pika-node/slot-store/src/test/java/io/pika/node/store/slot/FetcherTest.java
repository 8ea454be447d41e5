package io.pika.node.store.slot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.FakeRemoteEngine;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.engine.LongValueMemory;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memtable.Memtable;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetcherTest {
  private static final int KEYS = 100;

  private final FakeRemoteEngine engine = new FakeRemoteEngine();
  private final SlotRegistry slots = new SlotRegistry(engine, StoreBench.TINY, 0, _ -> false);
  private final SlotState slot = slots.state(1, 0);
  private final NavigableMap<Integer, Integer> model = new TreeMap<>();
  private final Random random = new Random(1);

  @AfterEach
  void close() {
    slots.close();
  }

  private static byte[] key(int number) {
    return new byte[]{Layout.META, (byte) number};
  }

  private byte[] stored(int number) {
    return Layout.key(slot.prefix(), key(number));
  }

  /** A value is identified by its length. */
  private synchronized void flushRandomWrites() {
    Memtable memtable = slot.writable();
    try (EngineBatch batch = engine.newBatch()) {
      for (int writes = 1 + random.nextInt(40); writes > 0; writes--) {
        int number = random.nextInt(KEYS);
        if (random.nextInt(20) == 0) {
          memtable.deleteRange(key(number), key(number + 10));
          batch.deleteRange(stored(number), stored(number + 10));
          model.subMap(number, number + 10).clear();
        } else if (random.nextInt(4) == 0) {
          memtable.put(HashedKey.of(key(number)), Memtable.DELETED);
          batch.delete(stored(number));
          model.remove(number);
        } else {
          byte[] value = new byte[random.nextInt(random.nextInt(4) == 0 ? 100_000 : 10)];
          memtable.put(HashedKey.of(key(number)), value);
          batch.put(stored(number), value);
          model.put(number, value.length);
        }
      }
      batch.commit();
    }
    slot.endFlush(Objects.requireNonNull(slot.beginFlush()), 0);
    memtable.close();
  }

  private void assertReadsMatchTheModel(Fetcher fetcher, int from, int to, KeyRange.Order order) {
    KeyReader reader = new NonBlockingReader(engine, slot, fetcher);
    Span span = new Span(key(from), key(to), order);
    while (true) {
      try (EngineIterator rows = reader.iterate(slot.prefix(), span.from(), span.to())) {
        byte[] value = reader.get(stored(to));
        assertThat(value == null ? -1 : value.length).isEqualTo(model.getOrDefault(to, -1));
        Map<Integer, Integer> found = new TreeMap<>();
        for (span.seekFirst(rows); rows.valid(); span.step(rows)) {
          assertThat(found.put((int) rows.key()[1], rows.value().length)).isNull();
        }
        assertThat(found).isEqualTo(model.subMap(from, to));
        return;
      } catch (CacheMissException miss) {
        fetcher.fetch();
      }
    }
  }

  @Test
  void fetchedDataFollowsFlushesThatOverlapEveryFetch() {
    engine.network = this::flushRandomWrites;
    for (int command = 0; command < 100; command++) {
      engine.missPercent = random.nextBoolean() ? 100 : 3;
      try (Fetcher fetcher = new Fetcher(engine, slots.fetchLimits())) {
        for (int read = 0; read < 6; read++) {
          int from = random.nextInt(KEYS);
          assertReadsMatchTheModel(fetcher, from, random.nextInt(from, KEYS),
              random.nextBoolean() ? KeyRange.Order.UP : KeyRange.Order.DOWN);
        }
      }
    }
    assertThat(slots.fetchLimits().usedBytes()).isZero();
    assertThat(slot.fetchedRows()).isEmpty();
  }

  @Test
  void aLongValueIsFetchedOnlyWhenItsTenantHasRoomForIt() throws Exception {
    flushRandomWrites();
    try (EngineBatch batch = engine.newBatch()) {
      batch.put(stored(KEYS + 20), new byte[4 << 20]);
      batch.commit();
    }
    engine.missPercent = 100;
    TenantMemory memory = new TenantMemory(32 << 20);
    Charge others = memory.open(1, Holder.NOT_EVICTABLE);
    others.set(30 << 20);

    try (Fetcher fetcher = new Fetcher(engine, slots.fetchLimits(), new LongValueMemory(memory, 1))) {
      KeyReader reader = new NonBlockingReader(engine, slot, fetcher);
      assertThatThrownBy(() -> reader.get(stored(KEYS + 20))).isInstanceOf(CacheMissException.class);
      Thread fetching = Thread.startVirtualThread(fetcher::fetch);
      await().until(() -> memory.waits() == 1);
      assertThat(slots.fetchLimits().usedBytes()).isZero();
      others.close();
      fetching.join();
      assertThat(reader.get(stored(KEYS + 20))).hasSize(4 << 20);
      assertThat(memory.usedBytes()).isEqualTo(8 << 20);
    }
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void largeCommandsLeaveMemoryAndCallsForASmallOne() {
    flushRandomWrites();
    engine.missPercent = 100;
    FetchLimits limits = new FetchLimits(16 << 20, Duration.ofSeconds(30));
    for (long held = 1 << 20; limits.reserve(held, 1);) {
      limits.reserve(held, 4096);
    }
    assertThat(limits.calls().tryAcquire(1, 64)).isTrue();

    try (Fetcher fetcher = new Fetcher(engine, limits)) {
      KeyReader reader = new NonBlockingReader(engine, slot, fetcher);
      assertThatThrownBy(() -> reader.get(stored(KEYS))).isInstanceOf(CacheMissException.class);
      fetcher.fetch();
      assertThat(reader.get(stored(KEYS))).isNull();
    }
  }

  @Test
  void aTenantWithoutFullCallsFetchesShortValuesAndWaitsForLongOnes() throws Exception {
    flushRandomWrites();
    try (EngineBatch batch = engine.newBatch()) {
      batch.put(stored(1), new byte[100_000]);
      batch.put(stored(2), new byte[500_000]);
      batch.commit();
    }
    FetchLimits limits = slots.fetchLimits();
    assertThat(limits.calls().tryAcquire(0, 32)).isTrue();
    try (Fetcher fetcher = new Fetcher(engine, limits)) {
      KeyReader reader = new NonBlockingReader(engine, slot, fetcher);
      assertThatThrownBy(() -> reader.get(stored(1))).isInstanceOf(CacheMissException.class);
      fetcher.fetch();
      assertThat(reader.get(stored(1))).hasSize(100_000);

      assertThatThrownBy(() -> reader.get(stored(2))).isInstanceOf(CacheMissException.class);
      Thread fetching = Thread.startVirtualThread(fetcher::fetch);
      await().until(() -> fetching.getState() == Thread.State.TIMED_WAITING);
      limits.calls().release(0, 1);
      fetching.join();
      assertThat(reader.get(stored(2))).hasSize(500_000);
    }
  }

  @Test
  void aWalkInPagesTakesALogarithmicNumberOfFetches() {
    int rows = 8000;
    IntFunction<byte[]> row = number -> new byte[]{Layout.META, (byte) (number >> 8), (byte) number};
    try (EngineBatch batch = engine.newBatch()) {
      IntStream.range(0, rows)
          .forEach(i -> batch.put(Layout.key(slot.prefix(), row.apply(i)), new byte[4096]));
      batch.commit();
    }
    engine.missPercent = 100;

    try (Fetcher fetcher = new Fetcher(engine, new FetchLimits(128 << 20, Duration.ofSeconds(60)))) {
      KeyReader reader = new NonBlockingReader(engine, slot, fetcher);
      int next = 0;
      while (next < rows) {
        Span rest = Span.up(row.apply(next), row.apply(rows));
        try (EngineIterator page = reader.iterate(slot.prefix(), rest.from(), rest.to())) {
          rest.seekFirst(page);
          for (int i = 1; i < 16; i++) {
            rest.step(page);
          }
          next += 16;
        } catch (CacheMissException miss) {
          fetcher.fetch();
        }
      }
      assertThat(fetcher.fetches()).isBetween(2, 12);
    }
  }

  @ParameterizedTest
  @CsvSource({"200, 60, more than 200 bytes", "100000000, 0, did not arrive within 0 s"})
  void commandFailsAtALimit(long maxBytes, int seconds, String message) {
    flushRandomWrites();
    FetchLimits limits = new FetchLimits(maxBytes, Duration.ofSeconds(seconds));
    try (Fetcher fetcher = new Fetcher(engine, limits)) {
      assertThatThrownBy(() -> assertReadsMatchTheModel(fetcher, 0, KEYS, KeyRange.Order.UP))
          .isInstanceOf(StoreException.class).hasMessageContaining(message);
    }
    assertThat(limits.usedBytes()).isZero();
  }
}
