package io.pika.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadLatencyTest {
  private static final long FAST_NANOS = 10_000;

  private final ReadLatency times = new ReadLatency();
  private long now = -ReadLatency.WARY_NANOS;

  private void read(long nanos) {
    times.took(1, now, now + nanos);
    now += nanos;
  }

  @Test
  void oneStallIsRememberedLongAfterTheMeanHasForgottenIt() {
    read(FAST_NANOS);
    assertThat(times.mayStall()).isFalse();
    read(ReadLatency.STALL_NANOS);
    for (int i = 0; i < 1_000; i++) {
      read(FAST_NANOS);
    }
    assertThat(times.usualNanos()).isLessThan(2 * FAST_NANOS);
    assertThat(times.mayStall()).isTrue();
    now += ReadLatency.WARY_NANOS;
    read(FAST_NANOS);
    assertThat(times.mayStall()).isFalse();
  }
}
