package io.pika.node.storage.cache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.StorageProto.BlockRef;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MemoryCacheTest {
  private static final int CAPACITY_BYTES = 6 << 20;
  private static final Page PAGE = new Page(4500);

  private record Page(int heapBytes) implements MemoryCache.Value {}

  private final MemoryCache.Shares shares = MemoryCache.Shares.of(CAPACITY_BYTES);
  private final MemoryCache pages = shares.indexPages();

  private static BlockRef block(String object, int number) {
    return BlockRef.newBuilder().setObject(object).setOffset(number).build();
  }

  /** Each lookup uses one page of every layer. The large layer has eight times the capacity. */
  @Test
  void theLargestLayerDoesNotEvictTheSmallOnes() {
    Random random = new Random(1);
    int smallMisses = 0;
    for (int lookup = 0; lookup < 20_000; lookup++) {
      for (int layer = 0; layer < 10; layer++) {
        smallMisses += misses(block("small" + layer, random.nextInt(60))) ? 1 : 0;
      }
      boolean _ = misses(block("large", random.nextInt(10_000)));
    }

    assertThat(smallMisses).as("hardly more than the first use of each").isBetween(600, 700);
    assertThat(pages.usedBytes()).isBetween(CAPACITY_BYTES - 5000L, (long) CAPACITY_BYTES);
  }

  private boolean misses(BlockRef block) {
    if (pages.find(block, Page.class) != null) {
      return false;
    }
    pages.add(block, PAGE);
    return true;
  }

  @Test
  void indexPagesHaveWhatChunksDoNotUse() {
    for (int i = 0; i < 2000; i++) {
      pages.add(block("index", i), PAGE);
    }
    assertThat(pages.usedBytes()).isGreaterThan(CAPACITY_BYTES * 99L / 100);

    for (int i = 0; i < 100; i++) {
      shares.chunks().add(block("chunk", i), new Page(64 << 10));
      assertThat(pages.usedBytes() + shares.chunks().usedBytes()).isLessThanOrEqualTo(CAPACITY_BYTES);
    }
    assertThat(shares.chunks().usedBytes()).isBetween(CAPACITY_BYTES / 7L, CAPACITY_BYTES / 6L);
    assertThat(pages.usedBytes()).isGreaterThan(CAPACITY_BYTES * 5L / 6);
  }

  @Test
  void aHandleProtectsItsBlockWhileItIsUsedAndIsEmptyAfterTheEviction() {
    pages.add(block("used", 0), PAGE);
    pages.add(block("idle", 0), PAGE);
    MemoryCache.Handle used = requireNonNull(pages.handle(block("used", 0)));
    MemoryCache.Handle idle = requireNonNull(pages.handle(block("idle", 0)));

    for (int i = 0; i < 5000; i++) {
      assertThat(used.get(Page.class)).isSameAs(PAGE);
      pages.add(block("other", i), PAGE);
    }

    assertThat(idle.get(Page.class)).isNull();
  }

  @Test
  void aBlockThatCannotFitEvictsNothing() {
    pages.add(block("small", 0), PAGE);
    pages.add(block("huge", 0), new Page(CAPACITY_BYTES));

    assertThat(pages.find(block("small", 0), Page.class)).isSameAs(PAGE);
    assertThat(pages.find(block("huge", 0), Page.class)).isNull();
  }
}
