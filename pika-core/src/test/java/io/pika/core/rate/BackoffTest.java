package io.pika.core.rate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  private final Backoff backoff = new Backoff(50, 300);

  @Test
  void delaysDoubleUpToTheMaximum() {
    assertThat(LongStream.iterate(0, backoff::next).limit(6)).containsExactly(0L, 50L, 100L, 200L, 300L,
        300L);
    assertThat(IntStream.range(0, 4).mapToLong(backoff::delay)).containsExactly(50L, 100L, 200L, 300L);
  }

  @Test
  void manyRetriesDoNotOverflow() {
    assertThat(IntStream.range(3, 200).mapToLong(backoff::delay)).containsOnly(300L);
  }

  @Test
  void jitterCoversTheUpperHalf() {
    var random = new SplittableRandom(1);
    assertThat(LongStream.generate(() -> Backoff.withJitter(8, random)).limit(200)).containsOnly(4L, 5L, 6L,
        7L);
  }
}
