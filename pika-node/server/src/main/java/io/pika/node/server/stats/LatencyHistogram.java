package io.pika.node.server.stats;

import io.pika.core.model.Latency;
import java.util.concurrent.atomic.LongAdder;

/** How many commands took how long, between the bounds of {@link Latency}. Any thread; a hot path. */
public final class LatencyHistogram {
  private final LongAdder[] buckets = new LongAdder[Latency.BUCKETS];

  LatencyHistogram() {
    for (int i = 0; i < buckets.length; i++) {
      buckets[i] = new LongAdder();
    }
  }

  void add(int bucket, int times) {
    buckets[bucket].add(times);
  }

  public long[] sums() {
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
