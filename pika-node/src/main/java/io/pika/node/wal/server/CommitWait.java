package io.pika.node.wal.server;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waits for an entry. Ratis's apply thread can miss a wake-up and sleep for 100 ms; committing an empty entry wakes it. One thread. */
public final class CommitWait {
  private static final long MIN_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  /** A commit is stalled after this many average commit times, so that a slow disk does not get fillers all the time. */
  private static final int STALL_FACTOR = 4;
  private static final long TIMEOUT_SECONDS = 30;

  private long averageNanos;

  public <T> T await(Future<T> entry, Supplier<Future<?>> proposeFiller)
      throws InterruptedException, ExecutionException, TimeoutException {
    long started = System.nanoTime();
    T result;
    try {
      result = entry.get(Math.max(MIN_STALL_NANOS, STALL_FACTOR * averageNanos), TimeUnit.NANOSECONDS);
    } catch (TimeoutException slow) {
      var _ = proposeFiller.get();
      result = entry.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
    averageNanos += (System.nanoTime() - started - averageNanos) / 8;
    return result;
  }
}
