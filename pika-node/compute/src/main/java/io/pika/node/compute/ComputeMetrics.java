package io.pika.node.compute;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.node.store.api.stats.RemoteStats;
import io.pika.node.store.transfer.AttachedTable;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;

/** What a compute node shows at /metrics. */
final class ComputeMetrics implements MeterBinder {
  private final Set<AttachedTable> tables = new HashSet<>();
  private final LongAdder timeouts = new LongAdder();
  private final LongAdder appends = new LongAdder();
  private final LongAdder appendedBytes = new LongAdder();
  private final LongAdder appendNanos = new LongAdder();
  private volatile long attachNanos;
  private RemoteStats detached = RemoteStats.NONE;

  void appended(int bytes, long nanos) {
    appends.increment();
    appendedBytes.add(bytes);
    appendNanos.add(nanos);
  }

  void timedOut(int batches) {
    timeouts.add(batches);
  }

  synchronized void attached(AttachedTable table, long nanos) {
    tables.add(table);
    attachNanos = nanos;
  }

  synchronized void detached(AttachedTable table) {
    tables.remove(table);
    detached = detached.plus(table.stats().counters());
  }

  private synchronized RemoteStats reads() {
    return tables.stream().map(AttachedTable::stats).reduce(detached, RemoteStats::plus);
  }

  private synchronized long uncommittedBytes() {
    return tables.stream().mapToLong(table -> table.frames().unshippedBytes()).sum();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika.compute.appends", appends, LongAdder::sum)
        .description("Appends committed by the WAL, including lease renewals").register(registry);
    FunctionCounter.builder("pika.compute.appended.bytes", appendedBytes, LongAdder::sum)
        .description("Bytes of records committed by the WAL").register(registry);
    FunctionCounter.builder("pika.compute.append.seconds", appendNanos, nanos -> nanos.sum() / 1e9)
        .description("Time spent waiting for appends").register(registry);
    FunctionCounter.builder("pika.compute.commit.timeouts", timeouts, LongAdder::sum)
        .description("Batches of replies that timed out waiting for the WAL").register(registry);
    Gauge.builder("pika.compute.uncommitted.bytes", this::uncommittedBytes)
        .description("Bytes of the node log that the WAL has not committed yet").register(registry);
    Gauge.builder("pika.compute.attach.seconds", () -> attachNanos / 1e9)
        .description("Time it took to fence and attach the latest table; 0 in the pool").register(registry);
    Gauge.builder("pika.compute.cache.bytes", () -> reads().cacheBytes())
        .description("Heap used by the page cache").register(registry);
    Gauge.builder("pika.compute.cache.capacity.bytes", () -> reads().capacityBytes())
        .description("Limit of the page cache").register(registry);
    Gauge.builder("pika.compute.pin.lag.bytes", () -> reads().pinLagBytes())
        .description("WAL bytes after the oldest offset that this node still reads").register(registry);
    counter("pika.compute.cache.hits", RemoteStats::hits)
        .description("Reads below the row cache that the page cache answered").register(registry);
    counter("pika.compute.cache.misses", RemoteStats::misses)
        .description("Reads that the page cache could not answer").register(registry);
    counter("pika.compute.cache.evictions", RemoteStats::evictions)
        .description("Pages evicted or reduced to their keys").register(registry);
    counter("pika.compute.fetches", RemoteStats::fetches)
        .description("Read requests to storage servers").register(registry);
    counter("pika.compute.fetched.bytes", RemoteStats::fetchedBytes)
        .description("Bytes of keys and values read from storage servers").register(registry);
    counter("pika.compute.fetch.errors", RemoteStats::fetchErrors)
        .description("Read requests that failed after their retries").register(registry);
    counter("pika.compute.fetch.seconds", stats -> stats.fetchNanos() / 1e9)
        .description("Time spent waiting for storage servers").register(registry);
  }

  private FunctionCounter.Builder<ComputeMetrics> counter(String name, ToDoubleFunction<RemoteStats> value) {
    return FunctionCounter.builder(name, this, metrics -> value.applyAsDouble(metrics.reads()));
  }
}
