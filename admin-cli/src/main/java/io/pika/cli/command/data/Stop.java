package io.pika.cli.command.data;

import io.pika.cli.command.ExitCode;
import io.pika.cli.show.Screen;
import io.pika.cli.source.Following;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Handles Ctrl-C during an import. The first one asks an import that follows its source to finish. That has no time limit, because
 * each of its requests has one. Any other Ctrl-C aborts at once, which the checkpoints make safe.
 */
final class Stop implements BooleanSupplier, AutoCloseable {
  /** Wrappers such as timeout(1) deliver one signal twice: to the process, and to its group. */
  private static final Duration ECHO = Duration.ofMillis(250);

  private final Screen screen;
  private final Following following;
  private final Supplier<String> remainingWork;
  private final SignalHandlers signals;
  private volatile boolean asked;
  private long askedAtNanos;

  Stop(Screen screen, Following following, Supplier<String> remainingWork) {
    this.screen = screen;
    this.following = following;
    this.remainingWork = remainingWork;
    this.signals = new SignalHandlers(this::signalled);
  }

  private synchronized void signalled() {
    if (following != Following.SNAPSHOT && !asked) {
      askedAtNanos = System.nanoTime();
      asked = true;
      screen.hint("stopping: catching up, setting expiry times and verifying; press Ctrl-C again to abort");
    } else if (!asked || System.nanoTime() - askedAtNanos > ECHO.toNanos()) {
      screen.hint("pika: aborted; " + remainingWork.get());
      Runtime.getRuntime().halt(ExitCode.INTERRUPTED);
    }
  }

  @Override
  public boolean getAsBoolean() { return asked; }

  @Override
  public void close() {
    signals.close();
  }
}
