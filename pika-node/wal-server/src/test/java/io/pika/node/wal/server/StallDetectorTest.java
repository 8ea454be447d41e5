package io.pika.node.wal.server;

import static io.pika.node.wal.server.StallDetector.STALL_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.wal.server.StallDetector.Followers;
import io.pika.node.wal.server.StallDetector.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
  private final StallDetector detector = new StallDetector();

  @Test
  void aWriteIsStalledAfterItsTicksAndNoLongerOnceItReturns() {
    tick(STALL_TICKS, new Write("log", 7));
    assertThat(detector.stalled()).isEmpty();
    assertThat(detector.isStepDownDue(Followers.READY)).isFalse();

    tick(1, new Write("log", 7), new Write("files", 1));
    assertThat(detector.stalled()).contains("log");
    assertThat(detector.isStepDownDue(Followers.READY)).isTrue();

    tick(1);
    assertThat(detector.stalled()).isEmpty();
  }

  @Test
  void aDiskThatIsAlwaysBusyButAdvancesIsNotStalled() {
    for (int index = 0; index < 100; index++) {
      tick(STALL_TICKS, new Write("log", index));
      assertThat(detector.stalled()).isEmpty();
    }
  }

  @Test
  void aLeaderWaitsLongerWhileItsFollowersAreSilentToo() {
    tick(StallDetector.UNSURE_FACTOR * STALL_TICKS, new Write("log", 7));
    assertThat(detector.isStepDownDue(Followers.UNKNOWN)).isFalse();
    tick(1, new Write("log", 7));
    assertThat(detector.isStepDownDue(Followers.UNKNOWN)).isTrue();
  }

  @Test
  void aVerySlowDiskStopsCausingElectionsUntilItHasBeenFastForAWhile() {
    int elections = 0;
    for (int index = 0; index < 100; index++) {
      tick(3 * STALL_TICKS, new Write("log", index));
      if (detector.isStepDownDue(Followers.READY)) {
        detector.steppedDown();
        elections++;
      }
    }
    assertThat(elections).isEqualTo(2);

    tick(StallDetector.CALM_TICKS);
    tick(STALL_TICKS + 1, new Write("log", 100));
    assertThat(detector.isStepDownDue(Followers.READY)).isTrue();
  }

  private void tick(int times, Write... inProgress) {
    for (int i = 0; i < times; i++) {
      detector.tick(List.of(inProgress));
    }
  }
}
