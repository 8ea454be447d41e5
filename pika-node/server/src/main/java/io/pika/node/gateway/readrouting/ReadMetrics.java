package io.pika.node.gateway.readrouting;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.atomic.LongAdder;

/** Counters of the reads that this node routes to replicas. */
final class ReadMetrics implements MeterBinder {
  final LongAdder answered = new LongAdder();
  final LongAdder fallbacks = new LongAdder();
  final LongAdder retries = new LongAdder();
  final LongAdder hot = new LongAdder();
  final LongAdder barriers = new LongAdder();

  @Override
  public void bindTo(MeterRegistry registry) {
    bind(registry, "pika.replica.reads", answered,
        "Reads of this node's clients that a reader or follower answered");
    bind(registry, "pika.replica.read.fallbacks", fallbacks,
        "Reads that were meant for a replica and went to the leader instead");
    bind(registry, "pika.replica.read.retries", retries, "Reads that were sent to a replica again");
    bind(registry, "pika.replica.hot.reads", hot, "Reads of hot keys that were spread over all readers");
    bind(registry, "pika.read.barriers", barriers, "Read barriers sent to leaders");
  }

  private static void bind(MeterRegistry registry, String name, LongAdder count, String description) {
    FunctionCounter.builder(name, count, LongAdder::doubleValue).description(description).register(registry);
  }
}
