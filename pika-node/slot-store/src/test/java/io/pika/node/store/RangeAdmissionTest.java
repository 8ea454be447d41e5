package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.LogException;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.cache.RangeCache;
import io.pika.node.store.cache.SlotRangeCache;
import io.pika.node.store.format.Layout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the range cache loads when it holds only about half of the keys. */
class RangeAdmissionTest {
  private static final int MEGABYTE = 1 << 20;
  private static final int KEYS = 20_000;
  private static final int REQUESTS = 20_000;

  private final RangeCache cache = new RangeCache(300 << 10, _ -> true);
  private final SlotRangeCache ranges = new SlotRangeCache(cache, 1);
  private final Random random = new Random(1);
  private StoreBench bench;

  @BeforeEach
  void fillTheCacheAndSpendItsInitialCredit(@TempDir Path directory) throws LogException {
    bench = new StoreBench(directory, new StoreOptions(StoreBench.TINY_LOG, 64 * MEGABYTE, 0, 0, MEGABYTE,
        MEGABYTE, 64, Duration.ZERO, Duration.ZERO, MEGABYTE));
    bench.run(1, 0,
        keys -> IntStream.range(0, KEYS).forEach(i -> keys.put(key(i), Entry.string(new byte[1], 0))));
    bench.store().flush();
    seekAmong(KEYS);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  @Test
  void uniformSeeksRarelyReplaceARange() {
    long before = cache.read();
    int misses = seekAmong(KEYS);
    assertThat(misses).isBetween(REQUESTS / 4, REQUESTS * 3 / 4);
    assertThat(cache.read() - before).isLessThan(REQUESTS / 15);
  }

  @Test
  void aNewHotSetIsStillAdmitted() {
    assertThat(seekAmong(KEYS / 10)).isLessThan(REQUESTS / 20);
  }

  /** Returns the number of misses. */
  private int seekAmong(int keys) {
    int misses = 0;
    for (int i = 0; i < REQUESTS; i++) {
      byte[] key = Layout.meta(key(random.nextInt(keys)));
      if (ranges.with(key) == null) {
        misses++;
        ranges.read(key, SlotRangeCache.Region.HEADS, Layout.prefix(1, 0), bench.store().engine());
      }
    }
    return misses;
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
