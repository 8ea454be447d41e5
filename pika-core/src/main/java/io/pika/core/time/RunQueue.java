package io.pika.core.time;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * Tells whether far more threads want to run on this machine than it has cores. Linux favors threads that have slept, so a timer can be
 * punctual while a garbage collection next to it takes fifty times as long as usual. One thread.
 */
final class RunQueue implements BooleanSupplier {
  private static final int MAX_THREADS_PER_CORE = 4;

  private final RandomAccessFile loadavg;
  private final long cores;
  private final byte[] line = new byte[128];

  private RunQueue(RandomAccessFile loadavg, long cores) {
    this.loadavg = loadavg;
    this.cores = cores;
  }

  /** Always false without a proc file system. The queue is that of the host, so a container's CPU limit does not count. */
  static BooleanSupplier of(Path proc) {
    try {
      long cores = Files.readAllLines(proc.resolve("stat")).stream()
          .filter(row -> row.startsWith("cpu") && !row.startsWith("cpu ")).count();
      return cores == 0
          ? () -> false
          : new RunQueue(new RandomAccessFile(proc.resolve("loadavg").toFile(), "r"), cores);
    } catch (IOException notLinux) {
      return () -> false;
    }
  }

  /** In {@code 0.20 0.18 0.12 3/80 11206}, three threads can run, including the caller. */
  @Override
  public boolean getAsBoolean() {
    try {
      loadavg.seek(0);
      String text = new String(line, 0, loadavg.read(line), US_ASCII);
      int slash = text.indexOf('/');
      return Integer.parseInt(text, text.lastIndexOf(' ', slash) + 1, slash, 10) > MAX_THREADS_PER_CORE
          * cores;
    } catch (IOException | IndexOutOfBoundsException | NumberFormatException unreadable) {
      return false;
    }
  }
}
