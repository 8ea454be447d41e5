package io.pika.node.fairness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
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

  @Test
  void waitingTasksAreBoundedByMemoryAndLeaveRoomForAnotherTenant() {
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    AtomicInteger waiting = new AtomicInteger();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      FairExecutor executor = new FairExecutor(threads, 4, 1024, 100 * FairExecutor.MIN_CHARGE_BYTES);
      try {
        for (int task = 0; task < 200; task++) {
          executor.offer(new Share(1, 0), () -> waitFor(0, waiting, answered));
        }
        // Half of the memory, and then half of the places.
        await().until(() -> waiting.get() == 50 + 2);
        assertThat(executor.queued()).isEqualTo(200 - 52);
        executor.offer(new Share(2, 0), () -> waitFor(0, waiting, answered));
        await().until(() -> waiting.get() == 53);
      } finally {
        answered.complete(true);
      }
      await().until(() -> waiting.get() == 201);
    }
  }

  @Test
  void tasksThatOutgrowTheMemoryTakeTurnsOnThePlaces() {
    CompletableFuture<Boolean> first = new CompletableFuture<>();
    CompletableFuture<Boolean> second = new CompletableFuture<>();
    AtomicInteger small = new AtomicInteger();
    AtomicInteger large = new AtomicInteger();
    List<Thread> resumed = new CopyOnWriteArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      FairExecutor executor = new FairExecutor(threads, 4, 1024, 20 * FairExecutor.MIN_CHARGE_BYTES);
      try {
        for (int task = 0; task < 10; task++) {
          executor.offer(new Share(1, 0), () -> {
            waitFor(0, small, first);
            resumed.add(Thread.currentThread());
            waitFor(20 * FairExecutor.MIN_CHARGE_BYTES, large, second);
          });
        }
        await().until(() -> small.get() == 10);
        first.complete(true);
        await().until(() -> large.get() == 2
            && resumed.stream().filter(thread -> thread.getState() == Thread.State.TIMED_WAITING)
                .count() == 8);
      } finally {
        first.complete(true);
        second.complete(true);
      }
      await().until(() -> large.get() == 10);
    }
  }

  private static void waitFor(long bytes, AtomicInteger begun, CompletableFuture<Boolean> answer) {
    try (FairExecutor.Wait _ = Objects.requireNonNull(FairExecutor.beginWait(bytes))) {
      begun.incrementAndGet();
      answer.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean offer(FairExecutor executor, int tenant) {
    return executor.offer(new Share(tenant, 0), () -> finished.add(tenant));
  }
}
