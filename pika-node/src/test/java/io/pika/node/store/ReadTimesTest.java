package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadTimesTest {
  private static final long FAST_NANOS = 10_000;

  private final ReadTimes times = new ReadTimes();
  private long now = -ReadTimes.WARY_NANOS;

  private void read(long nanos) {
    times.took(1, now, now + nanos);
    now += nanos;
  }

  @Test
  void oneStallIsRememberedLongAfterTheMeanHasForgottenIt() {
    read(FAST_NANOS);
    assertThat(times.mayStall()).isFalse();
    read(ReadTimes.STALL_NANOS);
    for (int i = 0; i < 1_000; i++) {
      read(FAST_NANOS);
    }
    assertThat(times.usualNanos()).isLessThan(2 * FAST_NANOS);
    assertThat(times.mayStall()).isTrue();
    now += ReadTimes.WARY_NANOS;
    read(FAST_NANOS);
    assertThat(times.mayStall()).isFalse();
  }
}
