package io.pika.tests.bench.beyond;

import org.HdrHistogram.Histogram;

/**
 * What the client saw of some traffic.
 *
 * @param count of requests, or of keys in a scan
 * @param latency in nanoseconds, of a request, a page of a scan or a batch of a load
 */
record Sample(long count, double seconds, Histogram latency) {
  /** A histogram that grows as needed. */
  static Histogram newLatency() {
    return new Histogram(3);
  }

  double millisAt(double percentile) {
    return latency.getValueAtPercentile(percentile) / 1e6;
  }
}
