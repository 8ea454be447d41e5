package io.pika.node.fairness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairPermitsTest {
  private final FairPermits<String> permits = new FairPermits<>(16);

  @Test
  void eachShareGetsHalfOfWhatIsFree() {
    assertThat(takeAll("first")).isEqualTo(8);
    assertThat(takeAll("second")).isEqualTo(4);
    permits.release("first", 8);
    assertThat(takeAll("second")).isEqualTo(4);
  }

  @Test
  void aWaiterGetsTheNextPermitAndOneThatGaveUpGetsNone() throws Exception {
    assertThat(takeAll("first")).isEqualTo(8);
    assertThat(permits.acquire("first", 0)).isFalse();
    FutureTask<Boolean> waiter = new FutureTask<>(() -> permits.acquire("first", Long.MAX_VALUE));
    Thread thread = Thread.startVirtualThread(waiter);
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    permits.release("first", 3);
    assertThat(waiter.get()).isTrue();
    assertThat(takeAll("first")).isEqualTo(2);
  }

  private long takeAll(String share) {
    return IntStream.range(0, 100).filter(_ -> permits.tryAcquire(share, 1)).count();
  }
}
