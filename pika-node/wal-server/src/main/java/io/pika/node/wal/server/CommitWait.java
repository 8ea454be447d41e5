package io.pika.node.wal.server;

import io.pika.core.time.TimeoutClock;
import java.time.Duration;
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
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private long averageNanos;

  public <T> T await(Future<T> entry, Supplier<Future<?>> proposeFiller)
      throws InterruptedException, ExecutionException, TimeoutException {
    long started = System.nanoTime();
    T result;
    try {
      result = entry.get(stallNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException slow) {
      var _ = proposeFiller.get();
      result = TimeoutClock.system().await(entry, TIMEOUT);
    }
    record(System.nanoTime() - started);
    return result;
  }

  /** After this time an entry needs a filler. */
  long stallNanos() {
    return Math.max(MIN_STALL_NANOS, STALL_FACTOR * averageNanos);
  }

  void record(long commitNanos) {
    averageNanos += (commitNanos - averageNanos) / 8;
  }
}
