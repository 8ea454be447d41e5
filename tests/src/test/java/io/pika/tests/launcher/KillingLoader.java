package io.pika.tests.launcher;

import static io.pika.testkit.process.ServerlessCluster.await;

import io.pika.testkit.process.Pause;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Pipeline;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.server.ProcessFigures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.HdrHistogram.Histogram;

/**
 * Writes through one pipeline, and can kill the server while writes are unanswered. After any interruption it sends the unacknowledged
 * batches again, so a run goes on after a refusal or a crash, which it reports.
 */
final class KillingLoader {
  static final int NO_KILL = -1;
  private static final Duration MAX_TIME_WITHOUT_PROGRESS = Duration.ofMinutes(3);
  private static final long BACKOFF_MS = 500;

  private final StandaloneServer server;
  private final Consumer<String> failures;
  private ProcessHandle process;
  private long peakRssBytes;
  private boolean killed;
  /** The position of the next write. */
  private int next;

  /**
   * Writes to the keys at some positions of a sequence. The bounds are multiples of {@link VersionedKeys#BATCH}.
   *
   * @param numbers maps a position to a key
   * @param killAt the server is killed before this position is sent. Each position must then add a key, starting from an empty database.
   */
  record Writes(IntUnaryOperator numbers, int version, int from, int to, int killAt) {}

  /** @param restartSeconds from the server's end to its first reply; not part of {@code writeSeconds} */
  record Timing(double writeSeconds, double restartSeconds) {}

  KillingLoader(StandaloneServer server, Consumer<String> failures) throws IOException {
    this.server = server;
    this.failures = failures;
    this.process = server.pika().processes().getFirst();
  }

  Timing write(LargeDatabase database, Writes writes) throws Exception {
    long started = System.nanoTime();
    long progressed = started;
    double restartMs = 0;
    int acknowledged = writes.from();
    killed = false;
    while (acknowledged < writes.to()) {
      boolean killedBefore = killed;
      int reached = sendFrom(acknowledged, database, writes);
      if (reached > acknowledged) {
        acknowledged = reached;
        progressed = System.nanoTime();
      } else if (Activations.millisSince(progressed) > MAX_TIME_WITHOUT_PROGRESS.toMillis()) {
        throw new IOException("no write was acknowledged for " + MAX_TIME_WITHOUT_PROGRESS);
      }
      boolean justKilled = killed && !killedBefore;
      if (justKilled || !process.isAlive()) {
        long ended = System.nanoTime();
        long keys = restart(database);
        restartMs += Activations.millisSince(ended);
        if (!justKilled) {
          failures.accept("the server ended by itself");
        } else if (keys < acknowledged || keys > next) {
          failures.accept("DBSIZE is " + keys + " after a kill, with " + acknowledged
              + " keys acknowledged and " + next + " sent");
        }
      }
    }
    return new Timing((Activations.millisSince(started) - restartMs) / 1000, restartMs / 1000);
  }

  /** Returns the position before which all batches are acknowledged. */
  private int sendFrom(int first, LargeDatabase database, Writes writes) {
    boolean killedBefore = killed;
    long answered = 0;
    next = first;
    try (Pipeline pipeline = LargeDatabase.openPipeline(server.port(), database.tenant())) {
      long logins = pipeline.answered();
      try {
        pipeline.run(LargeDatabase.DATA.writes(() -> nextNumber(writes), writes.version()),
            Extent.of(writes.to() - first), new Histogram(1));
      } finally {
        answered = pipeline.answered() - logins;
      }
    } catch (IOException failure) {
      if (killed == killedBefore || String.valueOf(failure.getMessage()).startsWith("the server answers")) {
        failures.accept("a write failed: " + failure.getMessage());
        Pause.millis(BACKOFF_MS);
      }
    }
    return first + Math.toIntExact(answered / VersionedKeys.BATCH * VersionedKeys.BATCH);
  }

  private int nextNumber(Writes writes) {
    if (next == writes.killAt() && !killed) {
      peakRssBytes();
      process.destroyForcibly();
      killed = true;
    }
    return writes.numbers().applyAsInt(next++);
  }

  /** Returns DBSIZE. */
  private long restart(LargeDatabase database) throws Exception {
    await("the server has ended", () -> !process.isAlive());
    server.pika().succeed("up");
    process = server.pika().processes().getFirst();
    await("the database is awake", () -> isServed(database));
    return database.countKeys();
  }

  private static boolean isServed(LargeDatabase database) {
    try (RespConnection client = database.server().connect(database.tenant())) {
      return !client.call("DBSIZE").isError();
    } catch (IOException | AssertionError _) {
      return false;
    }
  }

  long rssBytes() throws IOException {
    return ProcessFigures.of(List.of(process.pid())).rssBytes();
  }

  /** The kernel's high-water mark, over all the server's processes so far. */
  long peakRssBytes() {
    try {
      if (process.isAlive()) {
        peakRssBytes = Math.max(peakRssBytes, ProcessFigures.peakRssBytes(List.of(process.pid())));
      }
      return peakRssBytes;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
