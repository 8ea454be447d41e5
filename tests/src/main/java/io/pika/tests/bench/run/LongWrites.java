package io.pika.tests.bench.run;

import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Load;
import io.pika.tests.bench.load.Outcome;
import io.pika.tests.bench.load.Pace;
import io.pika.tests.bench.load.SequentialDraw;
import io.pika.tests.bench.load.Template;
import io.pika.tests.bench.load.TemplateRequests;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.ProcessFigures;
import io.pika.tests.bench.server.Quiet;
import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Writes without an end to a node, and the same to a RocksDB with its defaults.
 *
 * @param pipeline requests that each connection sends at once
 * @param time of the node
 * @param besideTime of the RocksDB
 */
public record LongWrites(int keys, int valueBytes, int pipeline, Duration time, Duration besideTime) {
  private static final int CONNECTIONS = 50;
  private static final int MOST_BESIDE_THREADS = 4;
  private static final int KEY_BYTES = 10;
  private static final Duration SETTLED = Duration.ofMinutes(1);
  private static final double FILL_BYTES_PER_SECOND = 60 << 20;

  /**
   * What one of them came to.
   *
   * @param writtenPerByte bytes that went to the disk for each byte of key and value, log and compactions with them
   * @param fileBytesPerKey that the files take in the end
   */
  public record Side(double perSecond, double writtenPerByte, double fileBytesPerKey) {}

  /** @param pausesMs of the node's collector */
  public record Findings(Outcome outcome, List<Double> pausesMs, Side node, Side beside) {}

  /** The cores that a node's event loops and its flusher use here. */
  public static int besideThreads() {
    return Math.min(Runtime.getRuntime().availableProcessors(), MOST_BESIDE_THREADS);
  }

  /** @param directory for the RocksDB. @param progress is told what goes on */
  public Findings measure(PikaServers pika, Path directory, Consumer<String> progress)
      throws IOException, InterruptedException {
    Target node = pika.target("Pika", 1);
    Outcome outcome;
    long written;
    List<Double> pausesMs;
    try (Load load = Load.open(node.port(), CONNECTIONS)) {
      progress.accept("writing each of " + keys + " keys once");
      Template set = Template.of("SET s:{key} {value}", valueBytes);
      load.run(new TemplateRequests(set, new SequentialDraw(1), CONNECTIONS, pipeline),
          Pace.rate(FILL_BYTES_PER_SECOND / (KEY_BYTES + valueBytes), pipeline), Extent.of(keys),
          () -> node.figures().rssBytes());
      Quiet.await(node, SETTLED);
      progress.accept("writing keys at random for " + time.toSeconds() + " s");
      Supplier<List<Double>> pauses = node.pausesFromNow();
      ProcessFigures before = node.figures();
      outcome = load.run(
          new TemplateRequests(set, Distribution.UNIFORM.draw(keys, 1, 1), CONNECTIONS, pipeline),
          Pace.CLOSED, Extent.of(time), () -> node.figures().rssBytes());
      Quiet.await(node, SETTLED);
      written = node.figures().writtenBytes() - before.writtenBytes();
      pausesMs = pauses.get();
    }
    pika.down(1);
    Side ours = side(outcome.requests(), outcome.seconds(), written,
        fileBytes(pika.directory().resolve("node-1/db")));
    progress.accept("the same in a RocksDB with its defaults, for " + besideTime.toSeconds() + " s");
    BareWrites.Findings bare = BareWrites.measure(directory, keys, valueBytes, besideThreads(),
        besideTime);
    return new Findings(outcome, pausesMs, ours,
        side(bare.writes(), bare.seconds(), bare.writtenBytes(), fileBytes(directory)));
  }

  private Side side(long writes, double seconds, long written, long files) {
    return new Side(writes / seconds, (double) written / (writes * (KEY_BYTES + valueBytes)),
        (double) files / keys);
  }

  private static long fileBytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
