package io.pika.node.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HashQueueTest {
  private static final int CAPACITY = 8;

  private final Deque<Runnable> pool = new ArrayDeque<>();
  private final List<String> hashed = new ArrayList<>();
  private final List<String> rejected = new ArrayList<>();
  private long nowNanos;
  private final HashQueue queue = new HashQueue(task -> {
    if (pool.size() == CAPACITY) {
      throw new RejectedExecutionException();
    }
    pool.add(task);
  }, () -> nowNanos++);

  private void submit(String address, String target) {
    queue.submit(new HashQueue.Job(address, target, () -> hashed.add(target), () -> rejected.add(target)));
  }

  @ParameterizedTest
  @CsvSource({"flood, name#", "host#, globex", "proxy, globex"})
  void aLoginOvertakesAFloodThatFillsTheQueue(String address, String target) {
    queue.failed(address, target);
    for (int i = 0; i < CAPACITY; i++) {
      submit(address.replace("#", "" + i), target.replace("#", "" + i));
    }
    submit("proxy", "acme");
    submit(address, target);
    pool.forEach(Runnable::run);
    assertThat(hashed).hasSize(CAPACITY).startsWith("acme");
    assertThat(rejected).hasSize(2);
    assertThat(queue.size()).isZero();
  }

  @Test
  void anAddressThatHasFailedGoesLast() {
    queue.failed("guesser", "anything");
    submit("guesser", "third");
    submit("a", "first");
    submit("b", "second");
    pool.forEach(Runnable::run);
    assertThat(hashed).containsExactly("first", "second", "third");
  }

  @Test
  void guessesAtOneTenantLeaveRoomForAnotherBehindTheSameProxy() {
    submit("proxy", "globex");
    submit("proxy", "globex");
    assertThat(queue.hasRoom("proxy", "globex", 2)).isFalse();
    assertThat(queue.hasRoom("proxy", "acme", 2)).isTrue();
  }

  @Test
  void anOverdueLoginIsRejected() {
    submit("a", "old");
    nowNanos += HashQueue.TIMEOUT.toNanos();
    submit("b", "new");
    pool.forEach(Runnable::run);
    assertThat(rejected).containsExactly("old");
    assertThat(hashed).containsExactly("new");
  }
}
