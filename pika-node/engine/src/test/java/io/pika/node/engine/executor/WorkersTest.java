package io.pika.node.engine.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WorkersTest {
  private static final int GREEDY = 1;
  private static final int MODEST = 2;
  private static final int THIRD = 3;

  /** Who has begun needs one to end. */
  private final Semaphore ends = new Semaphore(0);
  private final List<String> begun = new CopyOnWriteArrayList<>();
  private final Workers workers = new Workers("test", 4, 8);

  @AfterEach
  void close() {
    ends.release(100);
    workers.close();
  }

  private boolean offer(int table, String name) {
    return workers.offer(table, () -> {
      begun.add(name);
      awaitEnd();
    });
  }

  private void awaitEnd() {
    try {
      ends.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void oneTableGetsHalfOfTheThreadsAndHalfOfTheLine() {
    for (int i = 0; i < 2 + 4; i++) {
      assertThat(offer(GREEDY, "greedy" + i)).isTrue();
    }
    assertThat(offer(GREEDY, "one too many")).isFalse();
    assertThat(workers.busy()).isEqualTo(2);
    assertThat(workers.waiting()).isEqualTo(4);
    assertThat(workers.refused()).isEqualTo(1);
    assertThat(offer(MODEST, "modest")).isTrue();
    await().until(() -> begun.contains("modest"));
    assertThat(begun).containsExactlyInAnyOrder("greedy0", "greedy1", "modest");
  }

  @Test
  void twoBusyTablesLeaveAPlaceInTheLineForAThird() {
    for (int i = 0; i < 10; i++) {
      offer(GREEDY, "greedy");
      offer(MODEST, "modest");
    }
    assertThat(offer(THIRD, "third")).isTrue();
  }

  @Test
  void anIdleThreadIsReused() {
    Thread first = threadOfNextWork();
    await().until(() -> first.getState() == Thread.State.TIMED_WAITING);
    assertThat(threadOfNextWork()).isSameAs(first);
  }

  private Thread threadOfNextWork() {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    workers.offer(MODEST, () -> thread.complete(Thread.currentThread()));
    return thread.join();
  }

  @Test
  void tablesThatWaitTakeTurns() {
    List.of("g0", "g1", "g2", "g3").forEach(name -> offer(GREEDY, name));
    List.of("m0", "m1", "m2", "m3").forEach(name -> offer(MODEST, name));
    offer(THIRD, "third");
    await().until(() -> begun.size() == 4);
    assertThat(begun).containsExactlyInAnyOrder("g0", "g1", "m0", "m1");
    // One by one: else who had his turn later may still be the first to say that he has begun.
    for (int i = 5; !begun.contains("third"); i++) {
      int more = i;
      ends.release();
      await().until(() -> begun.size() == more);
    }
    assertThat(begun).as("behind one of each other table at most, but for those that run")
        .hasSizeLessThanOrEqualTo(4 + 2 + 1);
  }

  @Test
  void workThatCouldNotGoOnIsNextOfItsTable() {
    try (Workers one = new Workers("one", 2, 8)) {
      one.offer(GREEDY, this::awaitEnd);
      one.offer(GREEDY, () -> begun.add("second"));
      one.again(GREEDY, () -> begun.add("again"));
      ends.release();
      await().until(() -> begun.size() == 2);
      assertThat(begun).containsExactly("again", "second");
    }
  }

  @Test
  void workThatThrowsTakesNoThreadAlong() {
    for (int i = 0; i < 50; i++) {
      assertThat(workers.offer(i, () -> {
        throw new IllegalStateException("a bug");
      })).isTrue();
      int before = i;
      await().until(() -> workers.done() > before);
    }
    assertThat(workers.busy()).isZero();
  }
}
