package io.pika.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Another project's server, with its output in a file. It ends with this JVM at the latest, and so do its children. */
public final class ExternalProcess implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  private final Process process;
  private final Path log;

  private ExternalProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  /** Returns when the server is ready, and fails with its output if it exits before that. */
  public static ExternalProcess start(ProcessBuilder builder, Path log, BooleanSupplier isReady)
      throws IOException {
    ExternalProcess server = new ExternalProcess(
        builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
    Runtime.getRuntime().addShutdownHook(new Thread(server::close));
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!isReady.getAsBoolean()) {
      if (!server.process.isAlive() || System.nanoTime() - deadline > 0) {
        server.close();
        throw new IllegalStateException(builder.command() + " did not start:\n" + server.output());
      }
      Pause.millis(100);
    }
    return server;
  }

  public String output() {
    try {
      return Files.readString(log);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @Override
  public void close() {
    if (process.isAlive()) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly().onExit().join();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
