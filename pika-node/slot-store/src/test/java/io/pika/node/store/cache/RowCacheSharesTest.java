package io.pika.node.store.cache;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memory.Slabs;
import io.pika.node.store.memtable.Memtable;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The cache holds about 3,500 values, and the busy table has 10,000. */
class RowCacheSharesTest {
  private static final int QUIET_KEYS = 500;
  private static final int BUSY_KEYS = 10_000;

  private final Set<Integer> open = new HashSet<>(Set.of(1, 2));
  private final RowCache cache = new RowCache(4 << 20, 0, open::contains);
  private final SlotRowCache busy = slot(1);
  private final SlotRowCache quiet = slot(2);
  private final SplittableRandom random = new SplittableRandom(1);

  @AfterEach
  void close() {
    cache.close();
  }

  @Test
  void missesOfANeighbourEvictNothingOfASmallTable() {
    IntStream.range(0, QUIET_KEYS).forEach(key -> read(quiet, key));
    readAtRandom(busy);
    assertThat(cached(quiet, QUIET_KEYS)).isEqualTo(QUIET_KEYS);
    assertThat(cached(busy, BUSY_KEYS)).isGreaterThan(2_000);
  }

  @Test
  void writesOfANeighbourEvictNothingOfASmallTable() {
    IntStream.range(0, QUIET_KEYS).forEach(key -> read(quiet, key));
    for (int i = 0; i < 200_000; i++) {
      flush(busy, random.nextInt(50_000));
    }
    assertThat(cached(quiet, QUIET_KEYS)).isEqualTo(QUIET_KEYS);
  }

  @Test
  void aSmallTableKeepsWhatItFlushesIntoAFullCache() {
    readAtRandom(busy);
    IntStream.range(0, QUIET_KEYS).forEach(key -> flush(quiet, key));
    readAtRandom(busy);
    assertThat(cached(quiet, QUIET_KEYS)).isEqualTo(QUIET_KEYS);
  }

  @Test
  void aQuietTableThatFilledTheCacheKeepsAThird() {
    readAtRandom(quiet);
    long alone = cached(quiet, BUSY_KEYS);
    readAtRandom(busy);
    assertThat(cached(quiet, BUSY_KEYS)).isBetween(alone / 4, alone / 2);
  }

  @Test
  void aClosedTableIsNotProtected() {
    IntStream.range(0, QUIET_KEYS).forEach(key -> read(quiet, key));
    open.remove(2);
    readAtRandom(busy);
    assertThat(cached(quiet, QUIET_KEYS)).isZero();
  }

  @Test
  void theCacheShrinksAlthoughMostTablesAreProtected() {
    try (RowCache lent = new RowCache(1 << 20, 8 << 20, _ -> true)) {
      lent.keepLent(8 << 20);
      for (int table = 1; table <= 100; table++) {
        SlotRowCache slot = new SlotRowCache(lent, table,
            SlotBloomFilter.unknown(new SlotBloomFilter.Room(0)));
        IntStream.range(0, table == 100 ? 200 : 50).forEach(key -> read(slot, key));
      }
      assertThat(lent.borrowedBytes()).isPositive();
      lent.keepLent(0);
      assertThat(lent.borrowedBytes()).isZero();
    }
  }

  private SlotRowCache slot(int table) {
    return new SlotRowCache(cache, table, SlotBloomFilter.unknown(new SlotBloomFilter.Room(0)));
  }

  private void readAtRandom(SlotRowCache slot) {
    for (int i = 0; i < 10 * BUSY_KEYS; i++) {
      read(slot, random.nextInt(BUSY_KEYS));
    }
  }

  private static void read(SlotRowCache slot, int key) {
    if (!isCached(slot, key)) {
      slot.put(key(key), value(key), Integer.MAX_VALUE);
    }
  }

  private static void flush(SlotRowCache slot, int key) {
    Memtable layer = new Memtable(Slabs.NONE);
    layer.put(HashedKey.of(key(key)), value(key));
    slot.flushed(slot.moment(), layer);
  }

  private static long cached(SlotRowCache slot, int keys) {
    return IntStream.range(0, keys).filter(key -> isCached(slot, key)).count();
  }

  private static boolean isCached(SlotRowCache slot, int key) {
    byte[] found = slot.get(HashedKey.of(key(key)), Integer.MAX_VALUE);
    assertThat(found == null || Arrays.equals(found, value(key))).isTrue();
    return found != null;
  }

  private static byte[] key(int number) {
    return bytes("key:" + number);
  }

  private static byte[] value(int key) {
    byte[] value = new byte[1_000];
    Arrays.fill(value, (byte) key);
    return value;
  }
}
