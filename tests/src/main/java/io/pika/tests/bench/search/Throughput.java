package io.pika.tests.bench.search;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.run.Activations;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/** Rates per second on one connection. */
final class Throughput {
  private static final int BATCH = 250;
  private static final int PROGRESS_EVERY = 100_000;

  private Throughput() {}

  interface Operation {
    void run() throws IOException;
  }

  /** Puts the command that adds an item into the connection's buffer. Items come in order. */
  interface Sender {
    void send(int item) throws IOException;
  }

  /** Runs the operation at least once, however long it takes. */
  static double repeat(Duration time, Operation operation) throws IOException {
    long started = System.nanoTime();
    long done = 0;
    do {
      operation.run();
      done++;
    } while (System.nanoTime() - started < time.toNanos());
    return since(started, done);
  }

  /** Sends each batch before it reads the replies to the previous one, so the server never waits. */
  static double load(RespConnection client, int count, Sender sender, RespValue expected,
      PrintWriter progress) throws IOException {
    long started = System.nanoTime();
    int sent = 0;
    for (int answered = 0; answered < count; answered++) {
      if (answered % BATCH == 0) {
        for (; sent < Math.min(count, answered + 2 * BATCH); sent++) {
          sender.send(sent);
        }
        client.flush();
      }
      Activations.expect(expected, client.read());
      if ((answered + 1) % PROGRESS_EVERY == 0 && answered + 1 < count) {
        progress.println(String.format(Locale.ROOT, "loaded %,d of %,d in %.0f s", answered + 1, count,
            Activations.millisSince(started) / 1000));
      }
    }
    return since(started, count);
  }

  static double since(long startedNanos, long done) {
    return 1000.0 * done / Activations.millisSince(startedNanos);
  }
}
