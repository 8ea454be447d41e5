package io.pika.node.engine.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.store.slot.StripedLocks;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StripeSetTest {
  private final StripedLocks locks = new StripedLocks();

  @Test
  void stripesOfSeveralTablesComeSortedAndOnce() {
    SplittableRandom random = new SplittableRandom(1);
    StripeSet set = new StripeSet();
    for (int round = 0; round < 500; round++) {
      int tables = random.nextInt(1, 4);
      int[] added = IntStream.range(0, random.nextInt(60))
          .map(_ -> locks.stripe(255 + random.nextInt(tables), random.nextInt(16))).toArray();
      IntStream.of(added).forEach(set::add);
      assertThat(set.takeAscending()).isEqualTo(IntStream.of(added).sorted().distinct().toArray());
    }
  }

  @Test
  void consecutiveTablesShareNoLock() {
    assertThat(IntStream.range(100, 356)
        .flatMap(table -> IntStream.range(0, 1024).map(slot -> locks.stripe(table, slot))).distinct().count())
        .isEqualTo(256 * 1024);
  }

  @Test
  void tablesOfOneSlotShareNoLock() {
    assertThat(
        IntStream.range(1000, 1000 + 256 * 1024).map(table -> locks.stripe(table, 0)).distinct().count())
        .isEqualTo(256 * 1024);
  }
}
