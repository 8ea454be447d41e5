package io.pika.node.store.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.store.api.Elements.DecodedRows;
import io.pika.node.store.format.Layout;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SlotDecodedRowsTest {
  private static final int BUDGET_BYTES = 100_000;
  private static final int CLOSED = 9;

  private final RangeCache cache = new RangeCache(BUDGET_BYTES, table -> table != CLOSED);
  private final SlotDecodedRows decoded = new SlotDecodedRows(cache, 1);

  private record Rows(byte prefix, long bytes) implements DecodedRows {
    Rows(long bytes) {
      this((byte) 'c', bytes);
    }

    @Override
    public boolean dependsOn(byte first) {
      return first == prefix;
    }
  }

  @Test
  void rowsAreTakenOnce() {
    decoded.keep(1, new Rows(100));
    assertThat(decoded.take(1)).isEqualTo(new Rows(100));
    assertThat(decoded.take(1)).isNull();
  }

  @Test
  void onlyAChangeOfTheirOwnRowsDropsThem() {
    LongStream.rangeClosed(1, 4).forEach(collection -> decoded.keep(collection, new Rows(100)));
    decoded.changed(Layout.element(1, new byte[]{'c', 1}));
    decoded.changed(Layout.element(2, new byte[]{'m', 1}));
    decoded.changed(Layout.element(2, new byte[0]));
    decoded.changed(Layout.element(3, new byte[0]), Layout.elementsTo(3));
    assertThat(LongStream.rangeClosed(1, 4).filter(collection -> decoded.take(collection) != null))
        .containsExactly(2L, 4L);
  }

  @Test
  void aBusyTableEvictsItsOwnEntriesAndThoseOfClosedTablesButNotASmallNeighbours() {
    SlotDecodedRows busy = new SlotDecodedRows(cache, 2);
    SlotDecodedRows closed = new SlotDecodedRows(cache, CLOSED);
    LongStream.range(0, 40).forEach(collection -> decoded.keep(collection, new Rows(100)));
    closed.keep(0, new Rows(100));

    LongStream.range(0, 10_000).forEach(collection -> busy.keep(collection, new Rows(100)));

    assertThat(LongStream.range(0, 40).filter(collection -> decoded.take(collection) != null)).hasSize(40);
    assertThat(closed.take(0)).isNull();
    assertThat(cache.bytes()).isLessThanOrEqualTo(BUDGET_BYTES);
  }

  @Test
  void clearingTheSlotFreesEverything() {
    decoded.keep(1, new Rows(100));
    decoded.changed(Layout.DATA_FROM, Layout.DATA_TO);
    assertThat(decoded.take(1)).isNull();
    assertThat(cache.bytes()).isZero();
  }

  @Test
  void growthIsChargedUpToHalfOfTheBudget() {
    decoded.keep(1, new Rows(100));
    decoded.keep(1, new Rows(30_000));
    assertThat(cache.bytes()).isBetween(30_000L, BUDGET_BYTES / 2L);
    decoded.keep(1, new Rows(BUDGET_BYTES / 2));
    assertThat(decoded.take(1)).isNull();
    assertThat(cache.bytes()).isZero();
  }

  @Test
  void manyCollectionsStayWithinTheBudgetAndSpareALargeOneInUse() {
    Rows large = new Rows(30_000);
    decoded.keep(0, large);
    for (int collection = 1; collection < 1_000; collection++) {
      decoded.keep(collection, new Rows(1_000));
      assertThat(decoded.take(0)).isEqualTo(large);
      decoded.keep(0, large);
    }
    assertThat(cache.bytes()).isLessThanOrEqualTo(BUDGET_BYTES);
    assertThat(LongStream.range(1, 1_000).filter(collection -> decoded.take(collection) != null).count())
        .isBetween(20L, 70L);
  }
}
