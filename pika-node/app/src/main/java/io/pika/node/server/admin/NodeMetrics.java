package io.pika.node.server.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.pika.core.time.PauseMonitor;
import io.pika.node.server.stats.Counters;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** What {@code /metrics} shows. Values are read when they are asked for; nothing is kept here. */
final class NodeMetrics implements AutoCloseable {
  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  /** The registry itself refers to what it counts only weakly. */
  private final List<DoubleSupplier> kept = new ArrayList<>();

  NodeMetrics(Counters commands, TableMetrics tables) {
    registry.getPrometheusRegistry().register(new CommandMetrics(commands));
    registry.getPrometheusRegistry().register(tables);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    PauseMonitor.system().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    ManagementFactory.getGarbageCollectorMXBeans().forEach(this::pauses);
  }

  /** Not Micrometer's JvmGcMetrics: the JVM tells that of each pause, which keeps a core for a quarter as long again. */
  private void pauses(GarbageCollectorMXBean collector) {
    FunctionTimer.builder("jvm.gc.pause", collector, GarbageCollectorMXBean::getCollectionCount,
        GarbageCollectorMXBean::getCollectionTime, TimeUnit.MILLISECONDS).tag("gc", collector.getName())
        .description("Pauses of the garbage collector").register(registry);
  }

  /** A number that goes up and down. */
  NodeMetrics gauge(String name, String help, DoubleSupplier value) {
    Gauge.builder(name, value, DoubleSupplier::getAsDouble).description(help).strongReference(true)
        .register(registry);
    return this;
  }

  /** A number that only grows. */
  NodeMetrics counter(String name, String help, DoubleSupplier value) {
    kept.add(value);
    FunctionCounter.builder(name, value, DoubleSupplier::getAsDouble).description(help).register(registry);
    return this;
  }

  /**
   * How often something took how long.
   *
   * @param counts by the buckets of {@link io.pika.core.model.Latency}
   * @param seconds of all together
   */
  NodeMetrics times(String name, String help, Supplier<long[]> counts, DoubleSupplier seconds) {
    Collector collector = () -> HistogramSnapshot.builder().name(name).help(help)
        .dataPoint(HistogramSnapshot.HistogramDataPointSnapshot.builder().sum(seconds.getAsDouble())
            .classicHistogramBuckets(CommandMetrics.buckets(counts.get())).build())
        .build();
    registry.getPrometheusRegistry().register(collector);
    return this;
  }

  NodeMetrics bind(List<MeterBinder> binders) {
    binders.forEach(binder -> binder.bindTo(registry));
    return this;
  }

  String scrape() {
    return registry.scrape();
  }

  @Override
  public void close() {
    registry.close();
  }
}
