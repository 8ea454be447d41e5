package io.pika.node.control.barrier;

import io.pika.core.topology.Topology;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Asks the manager for its topology version, and waits until this node has it. Clients without a login cause the calls, so they are made
 * one at a time with a pause between them, and each serves all who were waiting when it began.
 */
public final class ManagerBarrier implements TopologyBarrier {
  static final int MAX_WAITERS = 4096;
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(200);
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final Topology topology;
  private final Supplier<OptionalLong> managerVersion;
  /** Guarded by this, like {@link #asking}. */
  private final Set<Waiter> waiters = new HashSet<>();
  private boolean asking;

  private static final class Waiter {
    final CompletableFuture<Boolean> done = new CompletableFuture<>();
    volatile long version = UNKNOWN;
  }

  /** The supplier blocks, and is empty if the manager does not answer. */
  public ManagerBarrier(Topology topology, Supplier<OptionalLong> managerVersion) {
    this.topology = topology;
    this.managerVersion = managerVersion;
    topology.listen(_ -> release());
  }

  @Override
  public synchronized CompletableFuture<Boolean> await(Duration timeout) {
    if (waiters.size() >= MAX_WAITERS) {
      return CompletableFuture.completedFuture(false);
    }
    Waiter waiter = new Waiter();
    waiters.add(waiter);
    if (!asking) {
      asking = true;
      Thread.ofVirtual().name("topology-barrier").start(this::ask);
    }
    return waiter.done.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
        .whenComplete((_, _) -> remove(waiter));
  }

  private synchronized void remove(Waiter waiter) {
    waiters.remove(waiter);
  }

  private void ask() {
    try {
      for (List<Waiter> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
        OptionalLong version = managerVersion.get();
        batch.forEach(waiter -> waiter.version = version.orElse(UNKNOWN));
        release();
        Thread.sleep(version.isPresent() ? PAUSE : PAUSE_AFTER_FAILURE);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized List<Waiter> nextBatch() {
    List<Waiter> batch = waiters.stream().filter(waiter -> waiter.version == UNKNOWN).toList();
    asking = !batch.isEmpty();
    return batch;
  }

  private void release() {
    List<Waiter> due;
    synchronized (this) {
      due = waiters.stream().filter(waiter -> waiter.version <= topology.version()).toList();
    }
    due.forEach(waiter -> waiter.done.complete(true));
  }
}
