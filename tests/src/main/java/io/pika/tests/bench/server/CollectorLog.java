package io.pika.tests.bench.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The pauses of a JVM's garbage collector, as it logs them itself. */
public record CollectorLog(Path file) {
  private static final Pattern PAUSE = Pattern.compile(" Pause .* (\\d+[.,]\\d+)ms\n");

  /** Has a JVM that runs log them from now on, in a file of this directory; it may do so already. */
  static CollectorLog of(long pid, Path directory) throws IOException, InterruptedException {
    Path file = directory.resolve("collector-" + pid + ".log");
    if (!Files.exists(file)) {
      Process jcmd = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
          Long.toString(pid), "VM.log", "output=\"" + file + "\"", "what=gc").redirectErrorStream(true)
          .start();
      String said = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (jcmd.waitFor() != 0 || !Files.exists(file)) {
        throw new IOException("process " + pid + " does not log its collector's pauses: " + said);
      }
    }
    return new CollectorLog(file);
  }

  /** All so far, the oldest first. */
  public List<Double> pausesMs() {
    try {
      return PAUSE.matcher(Files.readString(file)).results()
          .map(pause -> Double.parseDouble(pause.group(1).replace(',', '.'))).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
