package io.pika.node.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RehearsalTest {
  private static final int SELF = 7;
  private static final Duration LONG = Duration.ofHours(1);

  private final Topology topology = new Topology();
  private final AtomicInteger steps = new AtomicInteger();
  private final CountDownLatch sandboxClosed = new CountDownLatch(1);
  private final CountDownLatch memoryReleased = new CountDownLatch(1);

  @Test
  void endsAtItsLimitAndReleasesMemory() throws InterruptedException {
    try (Rehearsal _ = start(Duration.ofMillis(200), () -> true, () -> {})) {
      memoryReleased.await();
      assertThat(sandboxClosed.getCount()).isZero();
      assertThat(steps).hasPositiveValue();
    }
  }

  @Test
  void takesNoStepAfterATableIsAssigned() throws InterruptedException {
    try (Rehearsal _ = start(LONG, () -> true, this::assignTable)) {
      sandboxClosed.await();
    }
    assertThat(steps).hasValue(1);
    assertThat(memoryReleased.getCount()).as("a tenant is spared the collection").isOne();
  }

  @Test
  void doesNotBeginOnABusyMachine() throws InterruptedException {
    CountDownLatch checks = new CountDownLatch(2);
    try (Rehearsal _ = start(LONG, () -> {
      checks.countDown();
      return false;
    }, () -> {})) {
      checks.await();
    }
    assertThat(steps).hasValue(0);
    assertThat(sandboxClosed.getCount()).isOne();
  }

  @Test
  void onlyTheLoadOfOtherProcessesCounts() {
    assertThat(IdleCores.isEnough(2, 1.0, 0.9)).isTrue();
    assertThat(IdleCores.isEnough(2, 0.5, 0)).isFalse();
    assertThat(IdleCores.isEnough(16, 0.8, 0)).isTrue();
    assertThat(IdleCores.isEnough(1, 0.2, 0)).isTrue();
    assertThat(IdleCores.isEnough(2, -1, -1)).as("unknown load").isTrue();
  }

  private void assignTable() {
    Table table = new Table(1, "shop", 1, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(new SlotRange(0, 0, 1, SELF, List.of(SELF))), 0, new Serverless(1,
            new Serverless.Storage(1, 1, "shop"), 0, Serverless.Activation.of(Serverless.Phase.WAKING, 0)));
    topology.apply(new TopologyChange(1, false, List.of(), List.of(table), List.of(), List.of()));
  }

  private Rehearsal start(Duration limit, BooleanSupplier isIdle, Runnable step) {
    Rehearsal.Sandbox sandbox = new Rehearsal.Sandbox() {
      @Override
      public void step() {
        steps.incrementAndGet();
        step.run();
      }

      @Override
      public void close() {
        sandboxClosed.countDown();
      }
    };
    Rehearsal rehearsal = new Rehearsal(new Rehearsal.Host(SELF, topology, isIdle, memoryReleased::countDown),
        () -> sandbox, limit);
    rehearsal.start();
    return rehearsal;
  }
}
