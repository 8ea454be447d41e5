package io.pika.node.store;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.LogException;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.stats.RowCacheStats;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.slot.SlotLookup;
import io.pika.node.store.slot.SlotState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ColdKeysTest {
  private static final byte[] KEY = bytes("key");
  private static final byte[] NAME = bytes("name");

  @TempDir Path directory;

  @Test
  void elementsAreReadAlongWithTheirKey() throws LogException {
    try (StoreBench bench = new StoreBench(directory)) {
      byte[] element = storedElement(bench);
      SlotState slot = bench.store().slots().state(1, 7);
      ColdKeys cold = cold(bench.store(), slot);
      cold.read().keep();
      assertThat(slot.reads().get(HashedKey.of(element), Integer.MAX_VALUE)).isEqualTo(bytes("old"));
    }
  }

  /** It may get there between the reading of what RocksDB had before and the keeping of that. */
  @Test
  void whatIsOnItsWayToRocksDbIsNotReadAlong() throws LogException {
    try (StoreBench bench = new StoreBench(directory)) {
      byte[] element = storedElement(bench);
      bench.run(1, 7, keys -> put(keys, "new"));
      SlotState slot = bench.store().slots().state(1, 7);
      Memtable frozen = Objects.requireNonNull(slot.beginFlush());
      ColdKeys cold = cold(bench.store(), slot);
      slot.endFlush(frozen, slot.index());
      cold.read().keep();
      assertThat(slot.reads().get(HashedKey.of(element), Integer.MAX_VALUE)).isNull();
    }
  }

  @Test
  void neighboursAreReadOfWhatIsThereAndNotOfWhatAFilterHasMistaken() throws LogException {
    StoreOptions tiny = StoreBench.TINY;
    try (StoreBench bench = new StoreBench(directory,
        new StoreOptions(tiny.log(), 1 << 20, 0, 0, 1 << 20, 1 << 20,
            tiny.openFiles(), Duration.ZERO, Duration.ZERO, 1 << 20))) {
      long[] collection = new long[1];
      bench.run(1, 7, keys -> {
        collection[0] = keys.newCollection();
        IntStream.range(0, 1_000).forEach(i -> keys.elements(collection[0]).add(bytes("old" + i), NAME));
      });
      bench.store().flush();
      bench.run(1, 7, keys -> assertThat(IntStream.range(0, 10_000))
          .noneMatch(i -> keys.elements(collection[0]).has(bytes("new" + i))));
      assertThat(bench.store().stats().rangesRead()).isZero();
      bench.run(1, 7, keys -> assertThat(IntStream.range(0, 100))
          .allMatch(i -> keys.elements(collection[0]).has(bytes("old" + i))));
      assertThat(bench.store().stats().rangesRead()).isPositive();
    }
  }

  /** Each key of a scan is read ahead and then looked up. Were that two uses, it would push out what is really used again. */
  @Test
  void aScanThatIsReadAheadLeavesPopularKeysInMemory() throws LogException {
    StoreOptions tiny = StoreBench.TINY;
    try (StoreBench bench = new StoreBench(directory, new StoreOptions(tiny.log(), 1 << 20, 64 << 10, 0,
        1 << 20, 1 << 20, tiny.openFiles(), Duration.ZERO, Duration.ZERO, 1 << 20))) {
      bench.run(1, 7,
          keys -> IntStream.range(0, 2_000)
              .forEach(i -> keys.put(bytes("key" + i), Entry.string(new byte[200], 0))));
      bench.store().flush();
      SlotState slot = bench.store().slots().state(1, 7);
      slot.reads().forgetAll();
      IntStream.range(0, 200).forEach(i -> ask(bench.store(), slot, i % 10));

      IntStream.range(10, 2_000).forEach(i -> ask(bench.store(), slot, i));
      assertThat(IntStream.range(0, 10)).allMatch(i -> ask(bench.store(), slot, i));
    }
  }

  @Test
  void aKeyThatIsReadAheadCountsAsAMissOnce() throws LogException {
    try (StoreBench bench = new StoreBench(directory)) {
      storedElement(bench);
      SlotState slot = bench.store().slots().state(1, 7);
      RowCacheStats before = bench.store().stats().reads();
      ColdKeys cold = new ColdKeys(bench.store());
      cold.add(slot, HashedKey.of(Layout.meta(KEY)), true, List.of());
      cold.read().keep();
      for (int i = 0; i < 3; i++) {
        assertThat(slot.reads().get(HashedKey.of(Layout.meta(KEY)), Integer.MAX_VALUE)).isNotNull();
      }
      RowCacheStats after = bench.store().stats().reads();
      assertThat(after.misses() - before.misses()).isEqualTo(1);
      assertThat(after.hits() - before.hits()).isEqualTo(2);
    }
  }

  /** A streak looks for a key, and leaves it to the general way, which looks again. */
  @Test
  void onlyWhatRocksDbIsAskedCountsAsAMiss() throws LogException {
    try (StoreBench bench = new StoreBench(directory)) {
      storedElement(bench);
      SlotState slot = bench.store().slots().state(1, 7);
      HashedKey key = HashedKey.of(Layout.meta(KEY));
      long before = bench.store().stats().reads().misses();
      assertThat(slot.known(key, Integer.MAX_VALUE, byte[]::new)).isNull();
      assertThat(bench.store().stats().reads().misses()).isEqualTo(before);
      assertThat(SlotLookup.read(slot, key, bench.store().engine())).isNotNull();
      assertThat(bench.store().stats().reads().misses()).isEqualTo(before + 1);
    }
  }

  /** As a command does. Returns whether the key was in memory. */
  private static boolean ask(Store store, SlotState slot, int number) {
    byte[] key = Layout.meta(bytes("key" + number));
    if (slot.reads().get(HashedKey.of(key), Integer.MAX_VALUE) != null) {
      return true;
    }
    ColdKeys cold = new ColdKeys(store);
    cold.add(slot, HashedKey.of(key), true, List.of());
    cold.read().keep();
    assertThat(slot.reads().get(HashedKey.of(key), Integer.MAX_VALUE)).isNotNull();
    return false;
  }

  private static ColdKeys cold(Store store, SlotState slot) {
    byte[] key = Layout.meta(KEY);
    ColdKeys cold = new ColdKeys(store);
    cold.add(slot, HashedKey.of(key), true, List.of(NAME));
    return cold;
  }

  /** The key of an element that RocksDB has and the read tier does not know. */
  private static byte[] storedElement(StoreBench bench) throws LogException {
    long[] made = {0};
    bench.run(1, 7, keys -> {
      made[0] = keys.newCollection();
      keys.put(KEY, Entry.collection(Entry.HASH, new CollectionHead(made[0], 1, KEY), 0));
      put(keys, "old");
    });
    bench.store().flush();
    bench.store().slots().state(1, 7).reads().forgetAll();
    return Layout.element(made[0], NAME);
  }

  /** The head stays as it is. */
  private static void put(KeySpace keys, String value) {
    Entry entry = keys.find(KEY);
    assertThat(entry).isNotNull();
    keys.elements(entry.head().id()).put(NAME, bytes(value));
  }
}
