package io.pika.cli.standalone;

import io.pika.core.rate.Backoff;
import io.pika.core.settings.SettingsException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts one role of a standalone server again whenever it ends or fails. Only a failure of its first start is passed on, because that
 * is usually a mistake which the operator is waiting to hear of. One thread.
 */
final class Supervisor {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
  private static final Backoff RETRY_MS = new Backoff(50, 2_000);

  interface Role {
    /** Starts the role, calls {@code started} on any thread, and returns once the role has stopped. */
    void run(Runnable started) throws SettingsException, IOException, InterruptedException;
  }

  private final String name;
  private volatile boolean hasStarted;
  private volatile long delayMs;

  Supervisor(String name) {
    this.name = name;
  }

  /** Returns when the future is done and the role has stopped. */
  void runUntil(CompletableFuture<?> stop, Role role)
      throws SettingsException, IOException, InterruptedException {
    while (!stop.isDone()) {
      try {
        role.run(this::started);
      } catch (IOException | RuntimeException failure) {
        if (!hasStarted) {
          throw failure;
        }
        LOG.warn("{} has failed and will be started again: {}", name, failure.toString());
      }
      long pauseMs = RETRY_MS.next(delayMs);
      delayMs = pauseMs;
      stop.thenApply(_ -> true).completeOnTimeout(false, pauseMs, TimeUnit.MILLISECONDS).join();
    }
  }

  private void started() {
    hasStarted = true;
    delayMs = 0;
  }
}
