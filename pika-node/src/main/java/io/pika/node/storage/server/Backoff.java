package io.pika.node.storage.server;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Exponential retry delays with jitter. */
final class Backoff {
  private static final long FIRST_MS = 200;
  private static final long MAX_MS = 5000;

  private long ceilingMs = FIRST_MS;

  Duration next() {
    Duration delay = Duration.ofMillis(ThreadLocalRandom.current().nextLong(ceilingMs / 2, ceilingMs));
    ceilingMs = Math.min(2 * ceilingMs, MAX_MS);
    return delay;
  }

  void reset() {
    ceilingMs = FIRST_MS;
  }
}
