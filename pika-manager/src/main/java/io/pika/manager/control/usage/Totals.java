package io.pika.manager.control.usage;

import io.pika.core.rpc.UsageDay;
import io.pika.core.rpc.UsageSums;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/** Replaces the hours of a record by totals that a report adds up to the same amounts. */
final class Totals {
  private static final double HOUR_SECONDS = 3600;

  private Totals() {}

  /**
   * Each period's total goes to its last hour with usage.
   *
   * @param periodOfDay gives the days of one period the same number
   * @param openHour it and later hours are left as they are
   */
  static UsageDay of(UsageDay record, IntUnaryOperator periodOfDay, int openHour) {
    UsageDay.Builder result = record.toBuilder().clearHours();
    NavigableMap<Integer, UsageSums> hours = new TreeMap<>(record.getHoursMap());
    Map<Integer, NavigableMap<Integer, UsageSums>> periods = new TreeMap<>();
    hours.headMap(openHour).forEach((hour, sums) -> periods
        .computeIfAbsent(periodOfDay.applyAsInt(hour / Periods.HOURS_PER_DAY), _ -> new TreeMap<>())
        .put(hour, sums));
    periods.values().forEach(period -> addTotal(period, result));
    return result.putAllHours(hours.tailMap(openHour)).build();
  }

  /**
   * Byte-hours follow from the changes of size, and cannot be negative in any hour. So the size drops to the period's minimum in the
   * first hour, and the last hour gets the remaining byte-hours. Sizes here are relative to the size before the period.
   */
  private static void addTotal(NavigableMap<Integer, UsageSums> period, UsageDay.Builder result) {
    int first = period.firstKey();
    int last = period.lastKey();
    if (first == last) {
      result.putAllHours(period);
      return;
    }
    UsageSums total = UsageSums.getDefaultInstance();
    long minSize = 0;
    double byteSeconds = 0;
    int previous = first - 1;
    for (Map.Entry<Integer, UsageSums> hour : period.entrySet()) {
      byteSeconds += total.getGrowthBytes() * HOUR_SECONDS * (hour.getKey() - previous - 1);
      total = Periods.add(total, hour.getValue());
      double held = total.getGrowthBytes() * HOUR_SECONDS - hour.getValue().getUnheldByteSeconds();
      byteSeconds += held;
      minSize = Math.min(minSize, Math.min(total.getGrowthBytes(), Math.round(held / HOUR_SECONDS)));
      previous = hour.getKey();
    }
    if (minSize != 0) {
      result.putHours(first, UsageSums.newBuilder().setGrowthBytes(minSize).build());
    }
    double heldInLastHour = byteSeconds - minSize * HOUR_SECONDS * (last - first);
    result.putHours(last, total.toBuilder().setGrowthBytes(total.getGrowthBytes() - minSize)
        .setUnheldByteSeconds(total.getGrowthBytes() * HOUR_SECONDS - heldInLastHour).build());
  }
}
