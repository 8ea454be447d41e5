package io.pika.node.control.lease;

import io.pika.core.time.TimeoutClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replies that wait for a lease that has run out to be renewed. Any renewal that reaches past the start of the wait will do, even one
 * that arrives too late to serve under. No command starts without a lease, so the waiters are bounded by the requests that were in flight.
 * It has a thread only while some wait. Thread-safe.
 */
final class LeaseWaiters {
  /** Several heartbeats, and less than a request's timeout. */
  static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Logger LOG = LoggerFactory.getLogger(LeaseWaiters.class);

  private final Lease lease;
  private final TimeoutClock clock;
  private final Queue<Waiter> waiting = new ArrayDeque<>();

  /** Its start by the lease's clock and by the timeout clock. */
  private record Waiter(long leaseNanos, long timeoutNanos, Consumer<Boolean> isRenewed) {}

  LeaseWaiters(Lease lease, TimeoutClock clock) {
    this.lease = lease;
    this.clock = clock;
  }

  /** Calls back with true after a renewal, or with false after the timeout. */
  synchronized void add(Consumer<Boolean> isRenewed) {
    Waiter waiter = new Waiter(lease.nowNanos(), clock.nanos(), isRenewed);
    waiting.add(waiter);
    if (waiting.size() == 1) {
      Thread.ofVirtual().name("lease-waiters").start(() -> serveFrom(waiter));
    }
  }

  private void serveFrom(Waiter first) {
    for (Waiter waiter = first; waiter != null; waiter = next()) {
      while (!lease.reaches(waiter.leaseNanos) && !clock.hasExpired(waiter.timeoutNanos, TIMEOUT)) {
        LockSupport.parkNanos(POLL.toNanos());
      }
      try {
        waiter.isRenewed.accept(lease.reaches(waiter.leaseNanos));
      } catch (RuntimeException | Error bug) {
        LOG.error("A reply could not be delivered", bug);
      }
    }
  }

  private synchronized @Nullable Waiter next() {
    waiting.remove();
    return waiting.peek();
  }
}
