package io.pika.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitDelayTest {
  private static final long COMMIT_NANOS = 1_000_000;

  private final CommitDelay delay = new CommitDelay(1 << 20);
  private final List<Long> awaited = new ArrayList<>();
  private long queued;

  @Test
  void aLoneWriterNeverWaitsWhateverItsValues() throws Exception {
    for (long bytes : List.of(5000L, 100L, 900L, 50L)) {
      queued = bytes;
      await(0);
      delay.committed(1, bytes, 0, COMMIT_NANOS);
    }
    assertThat(awaited).isEmpty();
  }

  @Test
  void twoHalvesOfTheClientsJoinInOneCommit() throws Exception {
    delay.committed(25, 2500, 2500, COMMIT_NANOS);
    queued = 2500;
    await(2500);
    delay.committed(50, 5000, 0, COMMIT_NANOS);
    queued = 100;
    await(4900);
    assertThat(awaited).hasSize(2).allSatisfy(bytes -> assertThat(bytes).isBetween(4500L, 5000L));
  }

  @Test
  void aLeaseRenewalAndAFullBatchDoNotWait() throws Exception {
    delay.committed(9, 1 << 20, 1 << 20, COMMIT_NANOS);
    await(0);
    queued = 1 << 20;
    await(0);
    assertThat(awaited).isEmpty();
  }

  @Test
  void clientsThatDoNotComeBackAreRarelyWaitedFor() throws Exception {
    for (int commit = 0; commit < 1000; commit++) {
      delay.committed(1, 100, 100, COMMIT_NANOS);
      queued = 100;
      await(0);
    }
    assertThat(awaited).hasSizeBetween(10, 30);
  }

  private void await(long arriving) throws InterruptedException {
    delay.await(() -> queued, (bytes, nanos) -> {
      assertThat(nanos).isPositive().isLessThanOrEqualTo(COMMIT_NANOS);
      awaited.add(bytes);
      queued += arriving;
    });
  }
}
