package io.pika.node.storage.server;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * How long a table's records may wait for their upload. The tables of shared compute nodes share a number of timed uploads per interval, so
 * that many small tenants do not each cost object store requests at the full rate. Thread-safe.
 */
final class UploadPace {
  private static final int SHARED_UPLOADS_PER_INTERVAL = 20;
  /** Below the lag at which the manager raises an alert. */
  private static final Duration MAX_STRETCHED = Duration.ofSeconds(90);

  /** Below this, the requests of an upload cost far more than its bytes. */
  static final long SMALL_BYTES = 1 << 20;

  private final Duration interval;
  private final Duration smallInterval;
  private final Topology topology;
  private final Time time;
  /** This server's tables whose writer is a shared node. */
  private final Set<Integer> shared = ConcurrentHashMap.newKeySet();

  /** The clocks by which uploads and collections become due. */
  record Time(LongSupplier nanos, LongSupplier wallClockMs) {
    static final Time SYSTEM = new Time(System::nanoTime, System::currentTimeMillis);
  }

  UploadPace(UploadIntervals intervals, Topology topology, Time time) {
    this.interval = intervals.usual();
    this.smallInterval = intervals.small();
    this.topology = topology;
    this.time = time;
  }

  long nanos() {
    return time.nanos.getAsLong();
  }

  long wallClockMs() {
    return time.wallClockMs.getAsLong();
  }

  /**
   * How much longer than {@link #intervalOf} a backlog may wait. The only member of a group has the only copy, and a manager below level 3
   * would take the wait for a fault.
   */
  Duration deferralOf(Table table, long lagBytes) {
    boolean defers = lagBytes < SMALL_BYTES && topology.config().featureLevel() >= FeatureLevel.SAFEGUARDS
        && topology.config().walGroup(requireNonNull(table.serverless()).walGroup())
            .filter(group -> group.members().size() > 1 && !group.recovery().isRunning()).isPresent();
    Duration extra = smallInterval.minus(intervalOf(table.id()));
    return defers && extra.isPositive() ? extra : Duration.ZERO;
  }

  void share(int table) {
    shared.add(table);
  }

  void unshare(int table) {
    shared.remove(table);
  }

  boolean isShared(int table) {
    return shared.contains(table);
  }

  boolean hasShared() {
    return !shared.isEmpty();
  }

  Duration intervalOf(int table) {
    if (!isShared(table)) {
      return interval;
    }
    Duration stretched = interval.multipliedBy(shared.size()).dividedBy(SHARED_UPLOADS_PER_INTERVAL);
    return Duration
        .ofMillis(Math.max(interval.toMillis(), Math.min(stretched.toMillis(), MAX_STRETCHED.toMillis())));
  }
}
