package io.pika.node.compute;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.atomic.LongAdder;

/** What a compute node shows at /metrics. */
final class ComputeMetrics implements MeterBinder {
  private final CommitQueue commits;
  private final LongAdder appends = new LongAdder();
  private final LongAdder appendedBytes = new LongAdder();
  private final LongAdder appendNanos = new LongAdder();
  private volatile long attachNanos;

  ComputeMetrics(CommitQueue commits) {
    this.commits = commits;
  }

  void appended(int bytes, long nanos) {
    appends.increment();
    appendedBytes.add(bytes);
    appendNanos.add(nanos);
  }

  void attached(long nanos) {
    attachNanos = nanos;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika.compute.appends", appends, LongAdder::sum)
        .description("Appends committed by the WAL, including lease renewals").register(registry);
    FunctionCounter.builder("pika.compute.appended.bytes", appendedBytes, LongAdder::sum)
        .description("Bytes of records committed by the WAL").register(registry);
    FunctionCounter.builder("pika.compute.append.seconds", appendNanos, nanos -> nanos.sum() / 1e9)
        .description("Time spent waiting for appends").register(registry);
    FunctionCounter.builder("pika.compute.commit.timeouts", commits, CommitQueue::timeouts)
        .description("Batches of replies that timed out waiting for the WAL").register(registry);
    Gauge.builder("pika.compute.uncommitted.bytes", commits::uncommittedBytes)
        .description("Bytes of the node log that the WAL has not committed yet").register(registry);
    Gauge.builder("pika.compute.attach.seconds", () -> attachNanos / 1e9)
        .description("Time it took to fence and load the table; 0 in the pool").register(registry);
  }
}
