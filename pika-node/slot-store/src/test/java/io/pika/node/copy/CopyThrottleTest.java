package io.pika.node.copy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A server that is simulated: how long its clients wait depends on how busy it is, with copies and without. */
class CopyThrottleTest {
  private static final long MAY_COST_MICROS = 5_000;
  private static final long MB = 1 << 20;

  private final CopyThrottle throttle = new CopyThrottle();
  /** Bytes a second that its disk and processor can copy beside all else. */
  private double capacity = 100 * MB;
  private long usualMicros = 2_000;
  private long operatorAllows = 64 * MB;

  private long rate() {
    return Math.min(operatorAllows, throttle.rate());
  }

  /** As of a queue: the busier, the longer, and without end near the capacity. */
  private long p99Micros(long rate) {
    double busy = Math.min(0.99, rate / capacity);
    return (long) (usualMicros / (1 - busy));
  }

  /** Says how long clients waited at most. */
  private long copy(int steps) {
    long longest = 0;
    for (int i = 0; i < steps; i++) {
      long rate = rate();
      long p99 = p99Micros(rate);
      throttle.step(rate * CopyThrottle.STEP_MS / 1000, new CopyThrottle.Requests(1000, p99),
          MAY_COST_MICROS);
      longest = Math.max(longest, p99);
    }
    return longest;
  }

  private void rest(int steps) {
    for (int i = 0; i < steps; i++) {
      throttle.step(0, new CopyThrottle.Requests(1000, usualMicros), MAY_COST_MICROS);
    }
  }

  @Test
  void copiesTakeWhatClientsDoNotMiss() {
    rest(20);
    copy(40);
    assertThat(copy(200)).isLessThan(usualMicros + MAY_COST_MICROS * 5 / 4);
    assertThat(rate()).as("of 71 MB/s at which clients wait as long as they may").isGreaterThan(50 * MB);
  }

  @Test
  void aWeakServerIsCopiedSlowlyAndFasterWhenItHasRoomAgain() {
    rest(20);
    capacity = 10 * MB;
    copy(20);
    assertThat(rate()).isBetween(CopyThrottle.FLOOR, 10 * MB);
    capacity = 1000 * MB;
    copy(40);
    assertThat(rate()).isEqualTo(operatorAllows);
  }

  @Test
  void isolatedPausesDoNotSlowACopy() {
    capacity = 1e12;
    rest(20);
    for (int i = 0; i < 4; i++) {
      copy(2);
      throttle.step(rate() / 2, new CopyThrottle.Requests(1000, 50_000), MAY_COST_MICROS);
    }

    assertThat(rate()).isEqualTo(operatorAllows);
  }

  @Test
  void aServerThatIsOverloadedAnywayIsCopiedAtTheLeastRate() {
    rest(20);
    capacity = MB;
    copy(4);
    assertThat(rate()).isEqualTo(CopyThrottle.FLOOR);
  }

  @Test
  void clientsThatAskForSlowThingsDoNotHoldCopiesUp() {
    usualMicros = 200_000;
    capacity = 1e12;
    rest(20);
    copy(40);
    assertThat(rate()).isEqualTo(operatorAllows);
  }

  @Test
  void aLoadThatBecameSlowerByItselfIsUsualAfterSomeTime() {
    rest(20);
    usualMicros = 50_000;
    capacity = 1e12;
    copy(10);
    assertThat(rate()).isEqualTo(CopyThrottle.FLOOR);
    copy(200);
    assertThat(rate()).isEqualTo(operatorAllows);
  }

  @Test
  void withoutClientsItGoesAsFastAsTheOperatorAllows() {
    for (int i = 0; i < 20; i++) {
      throttle.step(rate() * CopyThrottle.STEP_MS / 1000, new CopyThrottle.Requests(0, 0), MAY_COST_MICROS);
    }
    assertThat(rate()).isEqualTo(operatorAllows);
    assertThat(throttle.rate()).as("what was never tried").isLessThan(3 * operatorAllows);
  }
}
