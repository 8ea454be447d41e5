package io.pika.node.control.barrier;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ManagerBarrierTest {
  private static final Duration LONG = Duration.ofMinutes(10);

  private final Topology topology = new Topology();
  /** The calls to the manager, which the test answers. */
  private final BlockingQueue<CompletableFuture<OptionalLong>> calls = new LinkedBlockingQueue<>();
  private final ManagerBarrier barrier = new ManagerBarrier(topology, () -> {
    CompletableFuture<OptionalLong> call = new CompletableFuture<>();
    calls.add(call);
    return call.join();
  });

  private void learn(long version) {
    topology.apply(new TopologyChange(version, false, List.of(), List.of(), List.of(), List.of()));
  }

  @Test
  void aWaiterNeedsTheVersionOfACallThatBeganAfterIt() throws Exception {
    learn(1);
    CompletableFuture<Boolean> early = barrier.await(LONG);
    CompletableFuture<OptionalLong> first = calls.take();
    CompletableFuture<Boolean> late = barrier.await(LONG);
    first.complete(OptionalLong.of(1));
    assertThat(early.get()).isTrue();
    calls.take().complete(OptionalLong.of(3));
    learn(2);
    assertThat(late).isNotDone();
    learn(3);
    assertThat(late.get()).isTrue();
  }

  @Test
  void aFloodOfWaitersIsBoundedAndSharesOneCall() throws Exception {
    List<CompletableFuture<Boolean>> waiters = new ArrayList<>(List.of(barrier.await(LONG)));
    CompletableFuture<OptionalLong> first = calls.take();
    while (waiters.size() < ManagerBarrier.MAX_WAITERS) {
      waiters.add(barrier.await(LONG));
    }
    assertThat(barrier.await(LONG)).isCompletedWithValue(false);
    first.complete(OptionalLong.empty());
    calls.take().complete(OptionalLong.of(0));
    assertThat(waiters).allMatch(CompletableFuture::join);
    assertThat(calls).isEmpty();
  }

  @Test
  void theWaitEndsWithoutAManager() throws Exception {
    assertThat(new ManagerBarrier(topology, OptionalLong::empty).await(Duration.ofMillis(1)).get()).isFalse();
  }
}
