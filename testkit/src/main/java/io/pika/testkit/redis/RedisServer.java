package io.pika.testkit.redis;

import io.pika.testkit.process.FreePort;
import io.pika.testkit.wire.RespConnection;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A redis-server of the system's packages, on a free port of loopback, that keeps nothing. Ended with this JVM at
 * the latest.
 */
public final class RedisServer implements AutoCloseable {
  private static final List<Path> PLACES = List.of(Path.of("/usr/bin/redis-server"),
      Path.of("/usr/local/bin/redis-server"));
  private static final Duration START = Duration.ofSeconds(20);
  private static final Duration REPLY = Duration.ofSeconds(20);
  private static final System.Logger LOG = System.getLogger(RedisServer.class.getName());
  private static final int LOG_LINES_SHOWN = 60;

  private final Process process;
  private final int port;
  private volatile boolean closed;

  private RedisServer(Process process, int port, Path log) {
    this.process = process;
    this.port = port;
    process.onExit().thenRun(() -> explainEnd(log));
  }

  /** The log goes with the test's directory, and a test only sees that nobody answers. */
  private void explainEnd(Path log) {
    if (closed) {
      return;
    }
    String last;
    try {
      List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
      last = String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size()));
    } catch (IOException gone) {
      last = gone.toString();
    }
    LOG.log(System.Logger.Level.ERROR,
        "redis-server on port " + port + " has ended by itself, exit code " + process.exitValue() + "\n"
            + last);
  }

  /** Where the program is; tests that need it are skipped where it is not. */
  public static Optional<Path> program() {
    return PLACES.stream().filter(Files::isExecutable).findFirst();
  }

  /**
   * Starts and waits until it answers.
   *
   * @param directory for its log
   * @param settings name and value in turn, as on redis-server's command line but without the dashes
   */
  public static RedisServer start(Path directory, String... settings) {
    Path program = program().orElseThrow(() -> new IllegalStateException("redis-server is not installed"));
    return start(List.of(program.toString(), "--save", "", "--appendonly", "no"), directory, settings);
  }

  /** The same of any program that takes its settings as redis-server does. @param program with its first arguments */
  public static RedisServer start(List<String> program, Path directory, String... settings) {
    int port = FreePort.any();
    List<String> command = new ArrayList<>(program);
    command.addAll(
        List.of("--port", Integer.toString(port), "--bind", "127.0.0.1", "--dir", directory.toString()));
    for (int i = 0; i < settings.length; i += 2) {
      command.addAll(List.of("--" + settings[i], settings[i + 1]));
    }
    try {
      Path log = directory.resolve("redis.log");
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
          .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
          .redirectOutput(log.toFile());
      // SORT ALPHA asks the locale.
      builder.environment().put("LC_ALL", "C");
      Process process = builder.start();
      Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
      RedisServer server = new RedisServer(process, port, log);
      server.awaitReady();
      return server;
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    }
  }

  public int port() {
    return port;
  }

  public long pid() {
    return process.pid();
  }

  /** A new connection to it. */
  public RespConnection connect() throws IOException {
    return RespConnection.open("127.0.0.1", port, REPLY);
  }

  @Override
  public void close() {
    closed = true;
    process.destroyForcibly();
  }

  private void awaitReady() throws IOException {
    long deadline = System.nanoTime() + START.toNanos();
    while (true) {
      try (RespConnection connection = connect()) {
        String answer = connection.call("PING").text();
        if (answer.equals("PONG") || answer.contains("NOAUTH")) {
          return;
        }
        if (System.nanoTime() > deadline) {
          throw new IllegalStateException("redis-server answers " + answer);
        }
      } catch (IOException notYet) {
        if (!process.isAlive() || System.nanoTime() > deadline) {
          throw notYet;
        }
      }
      await();
    }
  }

  /** A short while, or less if the process ends. */
  private void await() {
    try {
      process.waitFor(20, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while redis-server starts", interrupted);
    }
  }
}
