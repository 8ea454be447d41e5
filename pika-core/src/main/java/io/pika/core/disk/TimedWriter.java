package io.pika.core.disk;

import io.pika.core.time.TimeoutClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs writes on another thread, so that a stalled disk delays the caller once and briefly. For one calling thread at a time. */
public final class TimedWriter {
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final TimeoutClock clock;
  private final Executor thread;
  private Future<?> last = CompletableFuture.completedFuture(null);

  public TimedWriter(String name, TimeoutClock clock) {
    this.clock = clock;
    // The queue holds at most one write. A blocked virtual thread would keep its carrier.
    this.thread = new ThreadPoolExecutor(0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(),
        Thread.ofPlatform().daemon().name(name).factory());
  }

  /** Whether a write has outlasted its timeout and is still running. No other may start meanwhile. */
  public boolean isStalled() {
    return !last.isDone();
  }

  /** Returns when the write has ended or the timeout has passed. An interrupt is kept, but does not end the wait. */
  public void run(Runnable write) {
    if (isStalled()) {
      throw new IllegalStateException("the previous write is still running");
    }
    last = CompletableFuture.runAsync(write, thread);
    await();
  }

  private void await() {
    try {
      clock.await(last, TIMEOUT);
    } catch (TimeoutException stalled) {
      // The write goes on, and isStalled tells.
    } catch (InterruptedException kept) {
      await();
      Thread.currentThread().interrupt();
    } catch (ExecutionException failure) {
      throw new IllegalStateException(failure.getCause());
    }
  }
}
