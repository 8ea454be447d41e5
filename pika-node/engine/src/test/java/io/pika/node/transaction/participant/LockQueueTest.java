package io.pika.node.transaction.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.transaction.protocol.TransactionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LockQueueTest {
  private static final TransactionId ID = new TransactionId(1, 1);

  private boolean locked = true;
  private boolean leaveAtOnce;
  private final LockQueue queue = new LockQueue(() -> locked);
  private final List<Waiter> woken = new ArrayList<>();
  private final List<Waiter> late = new ArrayList<>();

  @Test
  void commandsShareATurnThatEndsWhenAllHaveLeft() {
    Waiter first = new Waiter(null);
    Waiter second = new Waiter(null);
    Waiter transaction = new Waiter(ID);
    List.of(first, second, transaction, new Waiter(null)).forEach(queue::await);
    unlock();
    queue.leave(first);
    assertThat(woken).containsExactly(first, second);
    assertThat(queue.isNext(ID)).isFalse();
    queue.leave(second);
    assertThat(woken).containsExactly(first, second, transaction);
    assertThat(queue.isNext(ID)).isTrue();
  }

  @Test
  void aWaiterKeepsItsPlaceIfTheReleaseIsRolledBack() {
    Waiter first = new Waiter(null);
    Waiter second = new Waiter(ID);
    List.of(first, second).forEach(queue::await);
    unlock();
    locked = true;
    queue.await(first);
    unlock();
    assertThat(woken).containsExactly(first, first);
    queue.expire(Long.MAX_VALUE);
    assertThat(late).containsExactly(second);
  }

  @Test
  void aLongQueueDrainsWithoutRecursion() {
    leaveAtOnce = true;
    for (int i = 0; i < 100_000; i++) {
      queue.await(new Waiter(ID));
    }
    unlock();
    assertThat(queue.size()).isZero();
  }

  private void unlock() {
    locked = false;
    queue.advance();
  }

  private final class Waiter implements LockQueue.Waiter {
    private final @Nullable TransactionId id;

    Waiter(@Nullable TransactionId id) {
      this.id = id;
    }

    @Override
    public @Nullable TransactionId transaction() {
      return id;
    }

    @Override
    public long deadlineMs() {
      return 1;
    }

    @Override
    public void wake() {
      woken.add(this);
      if (leaveAtOnce) {
        queue.leave(this);
      }
    }

    @Override
    public void timedOut() {
      late.add(this);
    }
  }
}
