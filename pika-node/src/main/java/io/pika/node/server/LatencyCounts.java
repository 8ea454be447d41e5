package io.pika.node.server;

import io.pika.core.model.Latency;
import java.util.concurrent.atomic.LongAdder;

/** How many commands took how long, between the bounds of {@link Latency}. Any thread; a hot path. */
final class LatencyCounts {
  private final LongAdder[] buckets = new LongAdder[Latency.BUCKETS];

  LatencyCounts() {
    for (int i = 0; i < buckets.length; i++) {
      buckets[i] = new LongAdder();
    }
  }

  void add(int bucket, int times) {
    buckets[bucket].add(times);
  }

  long[] sums() {
    long[] sums = new long[buckets.length];
    addTo(sums);
    return sums;
  }

  void addTo(long[] sums) {
    for (int i = 0; i < buckets.length; i++) {
      sums[i] += buckets[i].sum();
    }
  }
}
