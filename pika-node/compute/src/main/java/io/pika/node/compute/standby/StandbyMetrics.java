package io.pika.node.compute.standby;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Collection;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/** What the standbys of a compute node show at /metrics. */
final class StandbyMetrics implements MeterBinder {
  final LongAdder appliedBytes = new LongAdder();
  final LongAdder reattaches = new LongAdder();
  final LongAdder promotions = new LongAdder();

  private final Collection<Standby> open;

  /** @param open a live view */
  StandbyMetrics(Collection<Standby> open) {
    this.open = open;
  }

  private long maxLag(ToLongFunction<Standby.Lag> measure) {
    return open.stream().map(Standby::lag).mapToLong(measure).max().orElse(0);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika.standby.lag.bytes", () -> maxLag(Standby.Lag::bytes))
        .description(
            "Committed WAL bytes that a reader or handover target has yet to apply, for its slowest table")
        .register(registry);
    Gauge.builder("pika.standby.lag.seconds", () -> maxLag(Standby.Lag::ms) / 1e3)
        .description("Time since the slowest followed table was known to be current").register(registry);
    FunctionCounter.builder("pika.standby.applied.bytes", appliedBytes, LongAdder::sum)
        .description("WAL bytes followed as a reader or handover target").register(registry);
    FunctionCounter.builder("pika.standby.reattaches", reattaches, LongAdder::sum)
        .description("Times that a followed table fell too far behind and lost its cache").register(registry);
    FunctionCounter.builder("pika.standby.promotions", promotions, LongAdder::sum)
        .description("Followed tables that this node began to write with a warm cache").register(registry);
  }
}
