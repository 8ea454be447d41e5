package io.pika.node.wal.server;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.util.TimeDuration;

/**
 * Discards Ratis's own metrics. Nothing exports them, and its default implementation updates about ten sampling histograms per entry on
 * each member. Ratis finds this class through the ServiceLoader.
 */
public final class NoRatisMetrics extends MetricRegistries {
  private static final Timekeeper.Context NOT_TIMED = () -> 0;

  private record Registry(MetricRegistryInfo info) implements RatisMetricRegistry, Timekeeper, LongCounter {
    @Override
    public MetricRegistryInfo getMetricRegistryInfo() { return info; }

    @Override
    public Timekeeper timer(String name) {
      return this;
    }

    @Override
    public LongCounter counter(String name) {
      return this;
    }

    @Override
    public boolean remove(String name) {
      return false;
    }

    @Override
    public <T> void gauge(String name, Supplier<Supplier<T>> gauge) {}

    @Override
    public Timekeeper.Context time() {
      return NOT_TIMED;
    }

    @Override
    public void inc(long amount) {}

    @Override
    public void dec(long amount) {}

    @Override
    public long getCount() { return 0; }
  }

  @Override
  public RatisMetricRegistry create(MetricRegistryInfo info) {
    return new Registry(info);
  }

  @Override
  public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
    return Optional.empty();
  }

  @Override
  public boolean remove(MetricRegistryInfo info) {
    return false;
  }

  @Override
  public Set<MetricRegistryInfo> getMetricRegistryInfos() { return Set.of(); }

  @Override
  public Collection<RatisMetricRegistry> getMetricRegistries() { return List.of(); }

  @Override
  public void clear() {}

  @Override
  public void addReporterRegistration(Consumer<RatisMetricRegistry> start,
      Consumer<RatisMetricRegistry> stop) {}

  @Override
  public void enableJmxReporter() {}

  @Override
  public void enableConsoleReporter(TimeDuration interval) {}
}
