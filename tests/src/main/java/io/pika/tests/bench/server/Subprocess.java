package io.pika.tests.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Runs a program to its end. */
public final class Subprocess {
  private Subprocess() {}

  /** Returns what it printed. Throws if it fails or exceeds the timeout. */
  public static String output(ProcessBuilder builder, Duration timeout)
      throws IOException, InterruptedException {
    Path log = Files.createTempFile("pika-bench", ".log");
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      if (!process.waitFor(timeout) || process.exitValue() != 0) {
        throw new IOException(String.join(" ", builder.command()) + " failed: " + Files.readString(log));
      }
      return Files.readString(log);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      Files.delete(log);
    }
  }
}
