package io.pika.node.store;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.pika.core.model.SlotSplit;
import io.pika.node.log.LogException;
import io.pika.node.log.LogRecord;
import io.pika.node.log.position.Position;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.ScanPage;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.cache.SlotRangeCache;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memory.Slabs;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.slot.OrphanedKeys;
import io.pika.node.store.slot.SlotLookup;
import io.pika.node.store.slot.SlotState;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is bounded by a count of entries must be by their bytes too. */
class LargeEntriesTest {
  private static final int MEGABYTE = 1 << 20;
  private static final int LARGE = MEGABYTE / 2;
  private static final int COUNT = 40;

  private StoreBench bench;

  @BeforeEach
  void open(@TempDir Path directory) {
    bench = new StoreBench(directory,
        new StoreOptions(StoreBench.TINY_LOG, 64 * MEGABYTE, 8 * MEGABYTE, 0, MEGABYTE,
            MEGABYTE, 64, Duration.ZERO, Duration.ZERO, MEGABYTE));
  }

  @AfterEach
  void close() {
    bench.close();
  }

  private static byte[] name(int number, int length) {
    return Arrays.copyOf(bytes("name" + (100 + number)), length);
  }

  private void storeStrings(int keyBytes, int valueBytes) throws LogException {
    for (int i = 0; i < COUNT; i++) {
      byte[] key = name(i, keyBytes);
      bench.run(1, 0, keys -> keys.put(key, Entry.string(new byte[valueBytes], 0)));
    }
    bench.store().flush();
  }

  private static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  private SlotState slot() {
    return bench.store().slots().state(1, 0);
  }

  /** Few tries are taken while neighbours have not been worth reading. */
  private void readNeighbours(byte[] key, SlotRangeCache.Region region) {
    while (!SlotLookup.cacheRange(slot(), key, region, bench.store().engine())) {
      assertThat(slot().flushing()).isNull();
    }
  }

  @Test
  void straysAreDeletedSomeMegabytesAtATime() throws LogException {
    storeStrings(8, LARGE);
    OrphanedKeys begun = OrphanedKeys.begun(SlotSplit.ofHash(1), new Position(1, COUNT));
    bench.store().slots().apply(slot(), new LogRecord.Put(Layout.STRAYS_KEY, begun.encode()));

    bench.run(1, 0, keys -> ((SlotView) keys).expireDue(10, 1));

    assertThat(OrphanedKeys.of(slot(), bench.store().engine())).isNotNull()
        .satisfies(left -> assertThat(left.from()).isNotEqualTo(begun.from()));
  }

  @Test
  void aPageOfLongKeysEndsSooner() throws LogException {
    storeStrings(LARGE / 4, 1);

    bench.run(1, 0, keys -> {
      ScanPage page = keys.scan(null, KeyFilter.ALL, COUNT);
      assertThat(page.keys()).hasSizeBetween(1, COUNT / 2);
      assertThat(page.last()).isEqualTo(page.keys().getLast());
    });
  }

  @Test
  void largeNeighboursAreNotRead() throws LogException {
    storeStrings(8, LARGE);
    long before = allocatedBytes();

    readNeighbours(Layout.meta(name(COUNT / 2, 8)), SlotRangeCache.Region.HEADS);

    assertThat(allocatedBytes() - before).isLessThan(4 * LARGE);
    assertThat(slot().ranges().knows(Layout.meta(name(COUNT / 2 - 2, 8)))).isFalse();
    assertThat(slot().ranges().knows(Layout.meta(name(COUNT / 2 + 2, 8)))).isFalse();
  }

  @Test
  void aLongKeyIsNotKeptAsTheEndOfARange() throws LogException {
    storeStrings(LARGE / 4, 1);

    readNeighbours(Layout.META_FROM, SlotRangeCache.Region.HEADS);

    assertThat(slot().ranges().knows(Layout.META_FROM)).isFalse();
  }

  @Test
  void aRangeThatWouldGrowTooMuchIsNotMadeFirst() throws LogException {
    long[] list = {0};
    bench.run(1, 0, keys -> {
      list[0] = keys.newCollection();
      keys.elements(list[0]).add(name(0, 8), new byte[1]);
    });
    bench.store().flush();
    byte[] first = Layout.element(list[0], name(0, 8));
    readNeighbours(first, SlotRangeCache.Region.elements(list[0]));
    assertThat(slot().ranges().knows(first)).isTrue();
    Memtable layer = new Memtable(Slabs.NONE);
    for (int i = 1; i < COUNT; i++) {
      layer.put(HashedKey.of(Layout.element(list[0], name(i, 8))), new byte[LARGE]);
    }
    long before = allocatedBytes();

    slot().ranges().flushed(layer);

    assertThat(allocatedBytes() - before).isLessThan(4 * LARGE);
    assertThat(slot().ranges().knows(first)).isFalse();
  }
}
