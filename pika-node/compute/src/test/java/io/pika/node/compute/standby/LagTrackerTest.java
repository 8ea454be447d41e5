package io.pika.node.compute.standby;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LagTrackerTest {
  private static final long SECOND = 1_000_000_000;

  private final AtomicLong now = new AtomicLong();
  private final LagTracker tracker = new LagTracker(now::get);

  @Test
  void stalenessStaysBoundedWhileEachRoundReachesThePreviousEnd() {
    for (long round = 1; round <= 100; round++) {
      tracker.update(now.addAndGet(SECOND), 100 * round, 100 * (round - 1));
      assertThat(tracker.lag()).isEqualTo(new Standby.Lag(100, 1000));
    }
  }

  @Test
  void delayedReplyProvesOnlyWhatWasCommittedBeforeItsRequest() {
    now.set(9 * SECOND);
    tracker.update(SECOND, 100, 100);
    assertThat(tracker.lag()).isEqualTo(new Standby.Lag(0, 8000));

    tracker.update(now.get(), 100, 100);
    assertThat(tracker.lag()).isEqualTo(new Standby.Lag(0, 0));
  }
}
