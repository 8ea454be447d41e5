package io.pika.cli.command.data;

import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Turns Ctrl-C into a question that is asked at the right moment, and waits until it was answered. */
final class Stop implements BooleanSupplier, AutoCloseable {
  private static final long PATIENCE_SECONDS = 15;

  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread hook = new Thread(this::stop, "stop");
  private volatile boolean asked;
  private volatile OptionalInt exitCode = OptionalInt.empty();
  private final LongSupplier progress;

  /** @param progress the wait is extended for as long as this number changes */
  Stop(LongSupplier progress) {
    this.progress = progress;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  private void stop() {
    asked = true;
    try {
      long before;
      do {
        before = progress.getAsLong();
      } while (!ended.await(PATIENCE_SECONDS, TimeUnit.SECONDS) && progress.getAsLong() != before);
      // Otherwise the JVM exits with the signal's code, which does not tell success from failure.
      exitCode.ifPresent(Runtime.getRuntime()::halt);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Makes this the process's exit code, also after a signal. */
  int exitWith(int code) {
    if (asked) {
      exitCode = OptionalInt.of(code);
    }
    return code;
  }

  @Override
  public boolean getAsBoolean() { return asked; }

  @Override
  public void close() {
    ended.countDown();
  }
}
