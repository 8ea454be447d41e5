package io.pika.tests.bench.apps;

import io.pika.tests.bench.server.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Jobs per second of a real BullMQ producer and worker, with a constant backlog. */
public record BullMqJobs(Path checkout, int backlog) implements Rounds.Run {
  private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(5);

  public static boolean isInstalled(Path checkout) {
    return Files.isDirectory(checkout.resolve("tests/apps/node_modules/bullmq"));
  }

  @Override
  public double rate(Side side, Duration time, int round) throws IOException, InterruptedException {
    Path apps = checkout.resolve("tests/apps");
    if (!isInstalled(checkout)) {
      throw new IOException("BullMQ is not installed; run bash tests/apps/prepare.sh");
    }
    ProcessBuilder node = new ProcessBuilder("node", "bullmq-bench.js", Long.toString(time.toMillis()),
        Integer.toString(backlog))
        .directory(apps.toFile());
    node.environment().put("REDIS_URL", side.url());
    return Double.parseDouble(Subprocess.output(node, SETUP_TIMEOUT.plus(time)).lines().toList().getLast());
  }
}
