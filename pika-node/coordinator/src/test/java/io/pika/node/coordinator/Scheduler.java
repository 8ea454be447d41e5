package io.pika.node.coordinator;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Simulated time for blocking code. Only one thread runs at any moment, in an order that the events determine. */
final class Scheduler {
  private final PriorityQueue<Event> events = new PriorityQueue<>(
      Comparator.comparingLong(Event::atMs).thenComparingLong(Event::order));
  private final Semaphore idle = new Semaphore(0);
  private long nowMs;
  private long order;

  private record Event(long atMs, long order, Runnable action) {}

  long nowMs() {
    return nowMs;
  }

  void after(long delayMs, Runnable action) {
    events.add(new Event(nowMs + delayMs, order++, action));
  }

  void spawn(Runnable blocking) {
    after(0, () -> {
      Thread.ofVirtual().start(() -> {
        try {
          blocking.run();
        } finally {
          idle.release();
        }
      });
      idle.acquireUninterruptibly();
    });
  }

  /** For spawned threads. */
  void await(CompletableFuture<?> future, long timeoutMs) {
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    Runnable resume = () -> {
      if (resumed.complete(true)) {
        idle.acquireUninterruptibly();
      }
    };
    after(timeoutMs, resume);
    var _ = future.thenRun(() -> after(0, resume));
    idle.release();
    resumed.join();
  }

  /** On a virtual thread, because a switch between those needs no system call. */
  void runFor(long durationMs) {
    long endMs = nowMs + durationMs;
    CompletableFuture.runAsync(() -> {
      while (!events.isEmpty() && events.element().atMs <= endMs) {
        Event next = events.remove();
        nowMs = next.atMs;
        next.action.run();
      }
    }, Thread::startVirtualThread).join();
    nowMs = endMs;
  }
}
