package io.pika.node.fairness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
  /** The tasks that hold a thread; running one finishes it. */
  private final Deque<Runnable> started = new ArrayDeque<>();
  private final List<Integer> finished = new ArrayList<>();

  @Test
  void tenantsTakeTurnsWhateverTheyHaveQueued() {
    FairExecutor executor = new FairExecutor(started::add, 1, 100);
    IntStream.of(1, 1, 1, 1, 1, 2, 2, 3).forEach(tenant -> offer(executor, tenant));
    while (!started.isEmpty()) {
      assertThat(started).hasSize(1);
      started.remove().run();
    }
    assertThat(finished).containsExactly(1, 1, 2, 3, 1, 2, 1, 1);
  }

  @Test
  void stuckTenantsLeaveThreadsAndQueueSpaceForANewcomer() {
    FairExecutor executor = new FairExecutor(started::add, 32, 1024);
    for (int task = 0; task < 4096; task++) {
      offer(executor, 1 + task / 1024);
    }
    assertThat(started).hasSize(16 + 8 + 4 + 2);
    assertThat(executor.queued()).isEqualTo(512 + 256 + 128 + 64);
    assertThat(offer(executor, 1)).isFalse();

    assertThat(offer(executor, 5)).isTrue();
    started.removeLast().run();
    assertThat(finished).containsExactly(5);
  }

  @Test
  void aFailedTaskFreesItsThreadAndAStopStartsNoMore() {
    FairExecutor executor = new FairExecutor(started::add, 1, 100);
    executor.offer(new Share(1, 0), () -> {
      throw new IllegalStateException("failed");
    });
    offer(executor, 1);
    offer(executor, 2);
    assertThatThrownBy(started.remove()::run).hasMessage("failed");
    executor.stop();
    started.remove().run();
    assertThat(started).isEmpty();
    assertThat(offer(executor, 3)).isFalse();
  }

  private boolean offer(FairExecutor executor, int tenant) {
    return executor.offer(new Share(tenant, 0), () -> finished.add(tenant));
  }
}
