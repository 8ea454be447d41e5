package io.pika.tests.bench.beyond;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.tests.bench.load.Draw;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class KeyOrderTest {
  @Test
  void theFirstPassHasEveryKeyOnce() {
    for (int size : new int[]{1, 2, 37, 1024, 1025, 50_000}) {
      assertThat(IntStream.range(0, size).map(new KeyOrder(size)::number).sorted().toArray())
          .isEqualTo(IntStream.range(0, size).toArray());
    }
  }

  @Test
  void aShortRunOfPositionsCoversTheKeySpace() {
    KeyOrder order = new KeyOrder(3_000_000);

    assertThat(IntStream.range(0, 2000).map(position -> order.number(position) / 30_000).distinct().count())
        .isEqualTo(100);
  }

  @Test
  void laterPassesRepeatTheNumbersWithAHigherSuffix() {
    KeyOrder order = new KeyOrder(100);
    Draw draw = order.from(99);

    assertThat(draw.key()).isEqualTo(order.number(99));
    assertThat(draw.member()).isZero();
    assertThat(draw.key()).isEqualTo(order.number(0));
    assertThat(draw.member()).isEqualTo(1);
  }
}
