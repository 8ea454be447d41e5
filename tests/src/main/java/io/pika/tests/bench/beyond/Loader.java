package io.pika.tests.bench.beyond;

import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Pipeline;
import io.pika.tests.bench.load.PreparedRequests;
import io.pika.tests.bench.load.Requests;
import io.pika.tests.bench.load.TemplateRequests;
import io.pika.tests.bench.load.Values;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/** One load of consecutive keys through one pipeline. Like an importer, it resumes after the errors that docs/errors.md says to retry. */
final class Loader {
  private static final Pattern RETRYABLE = Pattern.compile("answers: (WALFULL|TRYAGAIN|IOERR|CLUSTERDOWN)");
  private static final int MAX_RETRIES = 200;
  private static final Duration BACKOFF = Duration.ofMillis(500);

  private final Database database;
  private final DataSet data;
  private final KeyOrder order;
  private final Values values;
  private final Histogram latency = Sample.newLatency();
  private final List<String> errors = new ArrayList<>();
  /** Keys that were acknowledged, in whole batches. */
  private long stored;
  /** Keys that may have reached the server. */
  private long sent;

  Loader(Database database, DataSet data, KeyOrder order, Values values) {
    this.database = database;
    this.data = data;
    this.order = order;
    this.values = values;
  }

  /** Writes the keys from this position on. The sample counts exactly the keys that were added. */
  Sample load(long first, Extent extent) throws IOException, InterruptedException {
    int port = database.target().port();
    long started = System.nanoTime();
    while (true) {
      try (Pipeline pipeline = Pipeline.open(port, data.window)) {
        resume(pipeline, first, extent, started);
        return new Sample(stored, (System.nanoTime() - started) / 1e9, latency);
      } catch (IOException failure) {
        String message = String.valueOf(failure.getMessage());
        if (errors.size() == MAX_RETRIES || !RETRYABLE.matcher(message).find()) {
          throw failure;
        }
        errors.add(message);
        Thread.sleep(BACKOFF);
      }
    }
  }

  private void resume(Pipeline pipeline, long first, Extent extent, long startedNanos) throws IOException {
    for (String command : database.login()) {
      pipeline.run(new PreparedRequests(List.<String[]>of(command.split(" ", -1)), 1), Extent.of(1),
          Sample.newLatency());
    }
    long logins = pipeline.sent();
    Requests requests = new TemplateRequests(Collections.nCopies(data.batch(), data.write()),
        order.from(Math.toIntExact(first + stored)), values, 1);
    try {
      // Writes with an unknown outcome are repeated even if the time is over, so that the number of keys is known.
      pipeline.run(requests, Extent.of(sent - stored), latency);
      Duration left = extent.time().minusNanos(System.nanoTime() - startedNanos);
      pipeline.run(requests, new Extent(left, extent.requests() - sent), latency);
    } finally {
      sent = Math.max(sent, stored + pipeline.sent() - logins);
      stored += (pipeline.answered() - logins) / data.batch() * data.batch();
    }
  }

  /** The errors after which the load was resumed. */
  List<String> errors() {
    return List.copyOf(errors);
  }
}
