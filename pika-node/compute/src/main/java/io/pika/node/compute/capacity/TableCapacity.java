package io.pika.node.compute.capacity;

import io.pika.core.rpc.LoadSample;
import io.pika.node.store.api.stats.RemoteStats;

/** One table's budget and load on this node. Changed only under the lock of {@link NodeCapacity}. */
final class TableCapacity {
  private static final double WEIGHT_HALF_LIFE_NANOS = 0.5e9;
  private static final long MIN_SAMPLE_NANOS = 900_000_000;

  final Workload workload = new Workload();
  /** On a shared node: equal for the tables that have one fair share. */
  final int tenant;
  private final CapacityUnit unit;
  private final CpuBudget budget = new CpuBudget();
  private final CacheDemand cache = new CacheDemand();
  private volatile double units;
  private volatile boolean exhausted;
  private boolean exempt;
  private double weight;
  private long idleNanos;
  private LoadSample sample = LoadSample.getDefaultInstance();
  private long sampleNanos;
  private double usedNanos;
  private double throttledUnitNanos;

  TableCapacity(CapacityUnit unit, int tenant) {
    this.tenant = tenant;
    this.unit = unit;
  }

  /** 0: not limited. */
  double units() {
    return units;
  }

  boolean isExhausted() { return exhausted; }

  void resize(double newUnits) {
    units = newUnits;
    exempt = false;
    budget.resize(newUnits * unit.cores());
    exhausted = budget.isExhausted();
  }

  /** Until the next {@link #resize}, CPU time is neither limited nor reported. */
  void exempt() {
    exempt = true;
    budget.resize(0);
    exhausted = false;
  }

  /** Returns the table's recent work. It is never 0, so idle tables share the background work equally. */
  double updateWeight(long nowNanos, long elapsedNanos) {
    long work = workload.takeEstimatedNanos(nowNanos);
    idleNanos = work == 0 ? idleNanos + elapsedNanos : 0;
    weight = weight * Math.pow(0.5, elapsedNanos / WEIGHT_HALF_LIFE_NANOS) + work + 1;
    return weight;
  }

  long idleNanos() {
    return idleNanos;
  }

  /** Returns the CPU nanoseconds that it charged. */
  double charge(double cpuNanosPerWeight, long elapsedNanos) {
    double cpuNanos = exempt ? 0 : cpuNanosPerWeight * weight;
    sampleNanos += elapsedNanos;
    usedNanos += cpuNanos;
    throttledUnitNanos += exhausted ? units * elapsedNanos : 0;
    budget.charge(cpuNanos, elapsedNanos);
    exhausted = budget.isExhausted();
    return cpuNanos;
  }

  /** The latest complete sample. What clients would have sent without throttling is unknown, so throttled time counts as fully used. */
  LoadSample sample(RemoteStats stats) {
    if (sampleNanos >= MIN_SAMPLE_NANOS) {
      double seconds = sampleNanos / 1e9;
      double usedUnits = usedNanos / sampleNanos / unit.cores();
      long reads = workload.reads.sumThenReset();
      long writes = workload.writes.sumThenReset();
      // Without new requests, the CPU time belongs to earlier ones, so their mix is kept.
      double kept = reads + writes == 0 ? 0.5 : 0;
      sample = LoadSample.newBuilder().setUsedUnits(usedUnits)
          .setDemandUnits(usedUnits + throttledUnitNanos / sampleNanos)
          .setReadsPerSecond(reads / seconds + kept * sample.getReadsPerSecond())
          .setWritesPerSecond(writes / seconds + kept * sample.getWritesPerSecond())
          .setCacheBytes(stats.cacheBytes()).setCacheUnits(cache.next(stats, seconds) / unit.cacheBytes())
          .build();
      workload.beginSample();
      sampleNanos = 0;
      usedNanos = 0;
      throttledUnitNanos = 0;
    }
    return sample;
  }
}
