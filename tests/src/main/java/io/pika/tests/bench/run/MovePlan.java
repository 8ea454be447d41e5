package io.pika.tests.bench.run;

import java.time.Duration;

/**
 * What is moved, and what clients do meanwhile.
 *
 * @param megabytes of values
 * @param requestsPerSecond of all clients together
 * @param before how long they are watched before anything moves
 * @param after how long they are watched once it has moved
 * @param floodConnections additional connections that send pipelines as fast as they can
 */
public record MovePlan(int megabytes, int valueBytes, int clients, int requestsPerSecond, Duration before,
    Duration after, int floodConnections) {
  /** Digits of a key's number, as {@link io.pika.tests.bench.load.Template} writes them. */
  private static final String KEY = "key:%08d";

  public int keys() {
    return (int) ((long) megabytes * (1 << 20) / valueBytes);
  }

  String key(int number) {
    return String.format(java.util.Locale.ROOT, KEY, number);
  }
}
