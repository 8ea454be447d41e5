package io.pika.core.time;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Measures timeouts: those after which a request fails, or another process is taken for dead. It stands still while this process is paused,
 * and extends timeouts while the process is short of CPU time.
 *
 * <p>It may fall behind real time, so it must never decide that a lease is still valid. Waiting for somebody else's lease to end is safe.
 * Thread-safe.
 */
public interface TimeoutClock {
  Duration MAX_EXTENSION = Duration.ofSeconds(60);
  /** From this extension on, a process admits less work. */
  long OVERLOAD_MS = 10_000;

  /** Monotonic. Its readings cannot be compared with those of {@link System#nanoTime}. */
  long nanos();

  /** What is added to a timeout now: 0 on an idle machine, and at most {@link #MAX_EXTENSION}. */
  long extensionNanos();

  /** The clock of this process. The first call starts its thread. */
  static TimeoutClock system() {
    return PauseMonitor.system();
  }

  /** A clock that sees no pauses and extends nothing. */
  static TimeoutClock of(LongSupplier nanoTime) {
    return new TimeoutClock() {
      @Override
      public long nanos() {
        return nanoTime.getAsLong();
      }

      @Override
      public long extensionNanos() {
        return 0;
      }
    };
  }

  default long extensionMs() {
    return TimeUnit.NANOSECONDS.toMillis(extensionNanos());
  }

  /** For a call that measures its own timeout. */
  default Duration extend(Duration timeout) {
    return timeout.plusNanos(extensionNanos());
  }

  /** Of a timeout that began at a reading of this clock. Ask again after waiting that long: it may have grown. */
  default long remainingNanos(long startedNanos, Duration timeout) {
    return timeout.toNanos() + extensionNanos() - (nanos() - startedNanos);
  }

  default boolean hasExpired(long startedNanos, Duration timeout) {
    return remainingNanos(startedNanos, timeout) <= 0;
  }

  /** Like {@link Future#get(long, TimeUnit)}, by this clock. */
  default <T> T await(Future<T> future, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException {
    long started = nanos();
    while (true) {
      try {
        return future.get(remainingNanos(started, timeout), TimeUnit.NANOSECONDS);
      } catch (TimeoutException late) {
        if (hasExpired(started, timeout)) {
          throw late;
        }
      }
    }
  }
}
