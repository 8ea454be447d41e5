package io.pika.node.compute;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.wal.Wal;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WriteThrottleTest {
  private static final long LIMIT = 256 << 20;

  private static Duration pauseAt(long retainedBytes) {
    return WriteThrottle.pauseAfter(WalShipper.BATCH_BYTES, new Wal.Extent(1, 0, retainedBytes, LIMIT));
  }

  @Test
  void thePauseGrowsFromNothingAtHalfOfTheLimit() {
    assertThat(pauseAt(LIMIT / 2)).isZero();
    assertThat(pauseAt(LIMIT / 2 + (1 << 20))).isPositive().isLessThan(Duration.ofMillis(1));
    assertThat(LongStream.rangeClosed(0, 300).mapToObj(megabytes -> pauseAt(megabytes << 20)).toList())
        .isSorted();
  }

  @Test
  void aWriterOutlastsUploadsThatStallForFifteenSeconds() {
    Duration paused = Duration.ZERO;
    for (long retained = 0; retained < LIMIT; retained += WalShipper.BATCH_BYTES) {
      paused = paused.plus(pauseAt(retained));
    }

    assertThat(paused).isGreaterThan(Duration.ofSeconds(15));
  }
}
