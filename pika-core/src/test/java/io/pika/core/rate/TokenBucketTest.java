package io.pika.core.rate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TokenBucketTest {
  private final TokenBucket bucket = new TokenBucket(2, 10, 100);

  @Test
  void startsFullAndRefillsUpToItsCapacity() {
    assertThat(bucket.tryTake(10)).isTrue();
    assertThat(bucket.tryTake(1)).isFalse();
    assertThat(bucket.timeUntil(5)).isEqualTo(3);
    bucket.refill(1000);
    assertThat(bucket.isFull()).isTrue();
    assertThat(bucket.tryTake(11)).isFalse();
  }

  @Test
  void debtIsPaidAtTheRate() {
    bucket.take(30);
    assertThat(bucket.timeUntil(0)).isEqualTo(10);
    bucket.refill(104);
    assertThat(bucket.debt()).isEqualTo(12);
    bucket.refill(111);
    assertThat(bucket.debt()).isZero();
  }

  @Test
  void aStaleTimeNeitherTakesNorEarnsTokens() {
    bucket.take(20);
    bucket.refill(50);
    bucket.refill(100);
    assertThat(bucket.debt()).isEqualTo(10);
  }

  @Test
  void refundsAndResizingRespectTheCapacity() {
    bucket.take(-5);
    assertThat(bucket.tryTake(11)).isFalse();
    bucket.resize(1, 4);
    bucket.take(7);
    bucket.resize(1, 100);
    assertThat(bucket.timeUntil(0)).isEqualTo(3);
  }

  @Test
  void theClockMayWrapAround() {
    TokenBucket leaky = new TokenBucket(1, 0, Long.MAX_VALUE);
    leaky.take(5);
    leaky.refill(Long.MIN_VALUE + 1);
    assertThat(leaky.timeUntil(0)).isEqualTo(3);
  }
}
