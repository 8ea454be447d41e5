package io.pika.node.control.lease;

import io.pika.core.time.TimeoutClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replies that wait for a lease that has run out to be renewed. No command starts meanwhile, so they are bounded by the requests that
 * were in flight. It has a thread only while some wait. Thread-safe.
 */
final class LeaseWaiters {
  /** Several heartbeats, and less than a request's timeout. */
  static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Logger LOG = LoggerFactory.getLogger(LeaseWaiters.class);

  private final Lease lease;
  private final TimeoutClock clock;
  private List<Runnable> waiting = new ArrayList<>();

  LeaseWaiters(Lease lease, TimeoutClock clock) {
    this.lease = lease;
    this.clock = clock;
  }

  /** Runs the task when the lease is held, or the oldest waiter's timeout has passed. */
  synchronized void add(Runnable task) {
    waiting.add(task);
    if (waiting.size() == 1) {
      long started = clock.nanos();
      Thread.ofVirtual().name("lease-waiters").start(() -> await(started));
    }
  }

  private void await(long startedNanos) {
    while (!lease.isHeld() && !clock.hasExpired(startedNanos, TIMEOUT)) {
      LockSupport.parkNanos(POLL.toNanos());
    }
    for (Runnable task : take()) {
      try {
        task.run();
      } catch (RuntimeException bug) {
        LOG.error("A reply could not be delivered", bug);
      }
    }
  }

  private synchronized List<Runnable> take() {
    List<Runnable> taken = waiting;
    waiting = new ArrayList<>();
    return taken;
  }
}
