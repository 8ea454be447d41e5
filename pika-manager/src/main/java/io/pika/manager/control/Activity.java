package io.pika.manager.control;

import io.pika.core.model.Latency;
import java.util.ArrayList;
import java.util.List;

/**
 * What clients do: of a node, a table, or the whole cluster.
 *
 * @param perSecond commands
 * @param latency how long they took, counted between the bounds of {@link Latency}; zeros at the end may be missing
 * @param crossSlotPerSecond cross-slot transactions; reported for tables only
 */
public record Activity(double perSecond, List<Long> latency, double crossSlotPerSecond) {
  public static final Activity NONE = new Activity(0, List.of(), 0);

  public Activity {
    latency = List.copyOf(latency);
  }

  static Activity of(List<Long> latency, long crossSlot, long intervalMs) {
    return intervalMs <= 0
        ? NONE
        : new Activity(Latency.sum(latency) * 1000.0 / intervalMs, latency, crossSlot * 1000.0 / intervalMs);
  }

  public Activity plus(Activity other) {
    List<Long> longer = latency.size() >= other.latency.size() ? latency : other.latency;
    List<Long> shorter = longer == latency ? other.latency : latency;
    List<Long> sums = new ArrayList<>(longer);
    for (int i = 0; i < shorter.size(); i++) {
      sums.set(i, sums.get(i) + shorter.get(i));
    }
    return new Activity(perSecond + other.perSecond, sums, crossSlotPerSecond + other.crossSlotPerSecond);
  }

  /** Cross-slot transactions per command, from 0 to 1. */
  public double crossSlotShare() {
    return perSecond == 0 ? 0 : Math.min(1, crossSlotPerSecond / perSecond);
  }

  /** Within how many microseconds half of them were answered; 0: there were none. */
  public long p50Micros() {
    return Latency.withinMicros(latency, 0.5);
  }

  public long p99Micros() {
    return Latency.withinMicros(latency, 0.99);
  }
}
