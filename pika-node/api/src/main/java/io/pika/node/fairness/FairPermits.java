package io.pika.node.fairness;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A semaphore of which a share may hold no more than is still free, so that one share gets about half. Shares that wait take turns.
 * Thread-safe.
 *
 * @param <S> identifies a share
 */
public final class FairPermits<S> {
  /** Completed or cancelled under the monitor. */
  private record Waiter<S>(S share, CompletableFuture<Boolean> granted) {}

  private final Map<S, Long> held = new HashMap<>();
  private final FairQueue<S, Waiter<S>> waiters = new FairQueue<>(Long.MAX_VALUE, _ -> 1);
  private long free;

  public FairPermits(long permits) {
    free = permits;
  }

  /** Never waits, and never overtakes a waiter of the same share. */
  public synchronized boolean tryAcquire(S share, long permits) {
    boolean acquired = waiters.weight(share) == 0 && fits(share, permits);
    if (acquired) {
      add(share, permits);
    }
    return acquired;
  }

  /** Waits for one permit. Returns false after the timeout. */
  public boolean acquire(S share, long timeoutNanos) throws InterruptedException {
    Waiter<S> waiter;
    synchronized (this) {
      if (tryAcquire(share, 1)) {
        return true;
      }
      waiter = new Waiter<>(share, new CompletableFuture<>());
      waiters.addLast(share, waiter);
    }
    try {
      return waiter.granted.get(timeoutNanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException e) {
      abandon(waiter);
      return false;
    } catch (InterruptedException e) {
      abandon(waiter);
      throw e;
    }
  }

  /** Gives back a permit that was granted too late. */
  private synchronized void abandon(Waiter<S> waiter) {
    release(waiter.share, waiter.granted.cancel(false) ? 0 : 1);
  }

  public synchronized void release(S share, long permits) {
    add(share, -permits);
    while (true) {
      Waiter<S> next = waiters.poll(waiter -> waiter.granted.isCancelled() || fits(waiter.share, 1));
      if (next == null) {
        return;
      }
      if (next.granted.complete(true)) {
        add(next.share, 1);
      }
    }
  }

  private boolean fits(S share, long permits) {
    return held.getOrDefault(share, 0L) + permits <= free;
  }

  private void add(S share, long permits) {
    free -= permits;
    held.merge(share, permits, Long::sum);
    held.remove(share, 0L);
  }
}
