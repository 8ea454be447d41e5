package io.pika.tests.bench.server;

import io.pika.testkit.redis.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Apache Kvrocks, as it is found on the {@code PATH}. */
public final class Kvrocks {
  private static final String PROGRAM = "kvrocks";

  private Kvrocks() {}

  /**
   * In its own words.
   *
   * @throws IOException it is not installed; says how to get it
   */
  public static String version() throws IOException {
    try {
      Process asked = new ProcessBuilder(PROGRAM, "--version").redirectErrorStream(true).start();
      return new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException missing) {
      throw new IOException("kvrocks is not on the PATH. conda-forge has it: "
          + "micromamba create -p DIR -c conda-forge kvrocks, then add DIR/bin to the PATH", missing);
    }
  }

  /**
   * Starts it with a worker for each core. With its default of eight it takes up to a third fewer writes on two.
   *
   * @param memory of the block cache, in MB
   * @param settings further names and values in turn
   */
  public static RedisServer start(Path directory, int memory, String... settings) {
    Stream<String> usual = Stream.of("log-dir", "stdout",
        "workers", Integer.toString(Runtime.getRuntime().availableProcessors()),
        "rocksdb.block_cache_size", Integer.toString(memory));
    return RedisServer.start(List.of(PROGRAM), directory,
        Stream.concat(usual, Stream.of(settings)).toArray(String[]::new));
  }
}
