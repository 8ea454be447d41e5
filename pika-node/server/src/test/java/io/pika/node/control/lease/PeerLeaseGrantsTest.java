package io.pika.node.control.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeerLeaseGrantsTest {
  private static final int LEADER = 7;

  private long nowNanos = 1;
  private final Lease lease = new Lease(() -> nowNanos);
  private final PeerLeaseGrants backing = new PeerLeaseGrants(lease, () -> nowNanos);

  private void pass(long ms) {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(ms);
  }

  /** As by heartbeats. */
  private void passWithTheManager(long ms) {
    for (long passed = 0; passed < ms; passed += 100) {
      pass(100);
      lease.extend(nowNanos, 1_000, 300);
    }
  }

  @Test
  void aProcessBacksNobodyBeforeLeasesOfItsPredecessorsTimeAreOver() {
    lease.registeredAt(5);
    lease.extend(nowNanos, 1_000, 300);
    passWithTheManager(1_200);
    assertThat(backing.backs(LEADER)).isFalse();
    passWithTheManager(200);
    assertThat(backing.backs(LEADER)).isTrue();
  }

  @Test
  void itBacksOthersWhileTheManagerIsAwayAndNoLongerThanItHasALeaseItself() {
    lease.registeredAt(5);
    passWithTheManager(2_000);
    pass(900);
    assertThat(backing.backs(LEADER)).isTrue();
    pass(100);
    assertThat(backing.backs(LEADER)).isFalse();
  }

  @Test
  void whatTheManagerHasWithdrawnIsNotGivenForAsLongAsItSaid() {
    lease.registeredAt(5);
    passWithTheManager(2_000);
    assertThat(backing.withdraw(LEADER, 500)).as("never backed").isNull();
    assertThat(backing.backs(LEADER)).isFalse();
    assertThat(backing.backs(LEADER + 1)).isTrue();
    passWithTheManager(600);
    assertThat(backing.backs(LEADER)).isTrue();
    pass(70);
    assertThat(backing.withdraw(LEADER, 500)).isEqualTo(70);
  }

  /** Meanwhile a leader may have been replaced, whom all others have stopped backing. */
  @Test
  void whoWasAwayForLongerThanItsLeaseWaitsAsANewProcessDoes() {
    lease.registeredAt(5);
    passWithTheManager(2_000);
    pass(1_000);
    passWithTheManager(1_200);
    assertThat(backing.backs(LEADER)).isFalse();
    passWithTheManager(200);
    assertThat(backing.backs(LEADER)).isTrue();
  }
}
