package io.pika.manager.control.usage;

import io.pika.core.rpc.UsageDay;
import io.pika.core.rpc.UsageMonth;
import io.pika.core.rpc.UsageSums;
import java.time.LocalDate;

/** Hours, days and months in UTC, and the arithmetic of their sums. Hours and days count from the Unix epoch. */
final class Periods {
  static final long HOUR_MS = 3_600_000;
  static final int HOURS_PER_DAY = 24;

  private Periods() {}

  static int hour(long ms) {
    return (int) (ms / HOUR_MS);
  }

  static int day(long ms) {
    return hour(ms) / HOURS_PER_DAY;
  }

  static long monthStartMs(long ms) {
    return LocalDate.ofEpochDay(day(ms)).withDayOfMonth(1).toEpochDay() * HOURS_PER_DAY * HOUR_MS;
  }

  static int lastDayOfMonth(int day) {
    LocalDate date = LocalDate.ofEpochDay(day);
    return day + date.lengthOfMonth() - date.getDayOfMonth();
  }

  /** A new month inherits only the stored bytes. */
  static UsageMonth advance(UsageMonth month, long nowMs) {
    long startMs = monthStartMs(nowMs);
    return month.getStartMs() >= startMs ? month : month.toBuilder().setStartMs(startMs).clearSums().build();
  }

  /** Adds two records hour by hour. The newer one's table and size win, if it has them. */
  static UsageDay add(UsageDay older, UsageDay newer) {
    UsageDay.Builder sum = older.toBuilder();
    newer.getHoursMap().forEach((hour, sums) -> sum.putHours(hour,
        older.containsHours(hour) ? add(older.getHoursOrThrow(hour), sums) : sums));
    if (newer.hasTable()) {
      sum.setTable(newer.getTable());
    }
    if (newer.hasStoredBytes()) {
      sum.setStoredBytes(newer.getStoredBytes());
    }
    return sum.build();
  }

  /** Adds what happened so long after the start of the period. */
  static UsageSums add(UsageSums sums, UsageSums event, long offsetMs) {
    return add(sums,
        event.toBuilder().setUnheldByteSeconds(event.getGrowthBytes() * (offsetMs / 1000.0)).build());
  }

  static UsageSums add(UsageSums left, UsageSums right) {
    return UsageSums.newBuilder().setRequestUnits(left.getRequestUnits() + right.getRequestUnits())
        .setEgressBytes(left.getEgressBytes() + right.getEgressBytes())
        .setStoreWrites(left.getStoreWrites() + right.getStoreWrites())
        .setStoreReads(left.getStoreReads() + right.getStoreReads())
        .setComputeMs(left.getComputeMs() + right.getComputeMs())
        .setCapacityUnitMs(left.getCapacityUnitMs() + right.getCapacityUnitMs())
        .setFreeCost(left.getFreeCost() + right.getFreeCost())
        .setGrowthBytes(left.getGrowthBytes() + right.getGrowthBytes())
        .setUnheldByteSeconds(left.getUnheldByteSeconds() + right.getUnheldByteSeconds()).build();
  }
}
