package io.pika.cli.command.data;

import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Tally;
import java.time.Duration;

/** Shows how an import gets on: a line for people, a JSON object a second for programs. */
final class ImportWatch implements AutoCloseable {
  private static final Duration LIVE = Duration.ofMillis(500);
  private static final Duration JSON = Duration.ofSeconds(1);
  /** In a log every line stays. */
  private static final Duration LOGGED = Duration.ofSeconds(10);
  private static final double NANOS = 1e9;

  private final Screen screen;
  private final ImportProgress state;
  private final long began = System.nanoTime();
  private final Thread thread;

  ImportWatch(Screen screen, Tally tally, Meter meter) {
    this.screen = screen;
    this.state = new ImportProgress(tally, meter);
    this.thread = Thread.ofVirtual().name("watch").start(this::run);
  }

  private void run() {
    boolean json = screen.form() == OutputForm.JSON;
    Duration between = json ? JSON : screen.traits().errIsTerminal() ? LIVE : LOGGED;
    try (Progress progress = new Progress(screen)) {
      while (true) {
        Thread.sleep(between);
        if (json) {
          screen.hint(state.json(seconds()));
        } else {
          progress.waiting(state.line(seconds()));
        }
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  private double seconds() {
    return Math.max(1e-3, (System.nanoTime() - began) / NANOS);
  }

  @Override
  public void close() throws InterruptedException {
    thread.interrupt();
    thread.join();
  }
}
