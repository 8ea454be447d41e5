package io.pika.node.storage.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** On a disk of 100 GB, whose reserve is 4 GB. */
class HistorySpaceTest {
  private static final long MB = 1 << 20;
  private static final long GB = 1 << 30;

  private final HistorySpace space = new HistorySpace();
  private final Map<Integer, Long> histories = new HashMap<>(Map.of(1, 30 * GB, 2, 28 * GB, 3, 5 * MB));
  private long diskBytes = 100 * GB + 5 * MB;
  private long storedBytes = 30 * GB;
  private long undeletedBytes;
  private long nowMs;

  private long freeBytes() {
    return diskBytes - storedBytes - historyBytes() - undeletedBytes;
  }

  private long historyBytes() {
    return histories.values().stream().mapToLong(Long::longValue).sum();
  }

  private List<Integer> after(long seconds) {
    nowMs += 1000 * seconds;
    return space.update(new HistorySpace.Sample(nowMs, freeBytes(), storedBytes, historyBytes()),
        () -> histories);
  }

  private void expire() {
    long before = historyBytes();
    histories.replaceAll((_, bytes) -> Math.min(bytes, space.capBytes()));
    undeletedBytes += before - historyBytes();
  }

  @Test
  void theLargestHistoriesGiveUpJustWhatTheReserveLacks() {
    storedBytes = 38 * GB;
    assertThat(after(1)).isEmpty();
    assertThat(space.isShort()).isFalse();

    storedBytes = 39 * GB;
    assertThat(after(1)).containsExactly(1);
    assertThat(space.capBytes()).isEqualTo(29 * GB);

    storedBytes = 42 * GB;
    assertThat(after(1)).containsExactly(1, 2);
    assertThat(space.capBytes()).isEqualTo(27 * GB);
    assertThat(space.hasCutSince(2, nowMs)).isTrue();
    assertThat(space.hasCutSince(3, 0)).isFalse();
  }

  @Test
  void objectsThatWaitForTheirDeletionExpireNothingMore() {
    storedBytes = 41 * GB;
    after(1);
    expire();
    for (int second = 0; second < 10; second++) {
      assertThat(after(1)).isEmpty();
    }
    undeletedBytes = 0;
    assertThat(after(1)).isEmpty();
    assertThat(after(60)).isEmpty();
    assertThat(freeBytes()).isEqualTo(4 * GB);
  }

  @Test
  void moreExpiresIfABranchKeepsTheObjects() {
    storedBytes = 39 * GB;
    after(1);
    expire();
    assertThat(after(1)).isEmpty();
    assertThat(after(60)).containsExactly(1);
    assertThat(space.capBytes()).isEqualTo(28 * GB);
  }

  @Test
  void otherFilesOnTheDiskCountAtOnce() {
    after(1);
    diskBytes -= 9 * GB;
    assertThat(after(1)).containsExactly(1);
    assertThat(space.capBytes()).isEqualTo(29 * GB);
  }

  @Test
  void aSmallHistorySurvivesADiskThatLiveDataFills() {
    histories.putAll(Map.of(1, GB, 2, GB));
    storedBytes = 98 * GB;
    assertThat(after(1)).containsExactly(1, 2);
    assertThat(space.capBytes()).isEqualTo(59 * MB / 2);
  }

  @Test
  void aSmallDiskKeepsAGigabyte() {
    histories.clear();
    histories.put(1, 3 * GB + 100 * MB);
    diskBytes = 5 * GB;
    storedBytes = GB;
    after(1);
    assertThat(space.capBytes()).isEqualTo(3 * GB);
  }

  @Test
  void theShortageEndsOnlyAfterAWhileAndWellAboveTheReserve() {
    storedBytes = 39 * GB;
    after(1);
    diskBytes += 10 * GB;
    after(60);
    assertThat(space.capBytes()).isEqualTo(Long.MAX_VALUE);
    assertThat(space.isShort()).isTrue();

    storedBytes += 8 * GB;
    assertThat(after(600)).isEmpty();
    assertThat(space.isShort()).isTrue();

    diskBytes += GB;
    after(1);
    assertThat(space.isShort()).isFalse();
  }
}
