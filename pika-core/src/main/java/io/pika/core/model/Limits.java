package io.pika.core.model;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * The quotas of a tenant or a table. Zero means no limit. The last three apply to tenants only.
 *
 * @param burstRequestUnits the size of the token bucket; 0: one second of the rate
 * @param connections authenticated client connections on all nodes together
 * @param monthlyRequestUnits the allowance per calendar month
 * @param spendLimitCents per calendar month
 */
public record Limits(long requestUnitsPerSecond, long burstRequestUnits, int connections, long storedBytes,
    int tables, long monthlyRequestUnits, long spendLimitCents) {
  public static final Limits NONE = new Limits(0, 0, 0, 0, 0, 0, 0);

  public Limits {
    if (LongStream.of(requestUnitsPerSecond, burstRequestUnits, connections, storedBytes, tables,
        monthlyRequestUnits, spendLimitCents).anyMatch(limit -> limit < 0)) {
      throw new IllegalArgumentException("a limit cannot be negative");
    }
  }

  /** The inverse of {@link #byName}. A missing limit is zero. */
  public static Limits of(Map<String, Long> byName) {
    ToLongFunction<String> limit = name -> byName.getOrDefault(name, 0L);
    Limits limits = new Limits(limit.applyAsLong("requestUnitsPerSecond"),
        limit.applyAsLong("burstRequestUnits"),
        Math.toIntExact(limit.applyAsLong("connections")), limit.applyAsLong("storedBytes"),
        Math.toIntExact(limit.applyAsLong("tables")), limit.applyAsLong("monthlyRequestUnits"),
        limit.applyAsLong("spendLimitCents"));
    return limits.equals(NONE) ? NONE : limits;
  }

  /** Every limit under its name in the REST API, the audit log and the metadata store. A new, ordered map. */
  public Map<String, Long> byName() {
    Map<String, Long> limits = tableLimitsByName();
    limits.put("tables", (long) tables);
    limits.put("monthlyRequestUnits", monthlyRequestUnits);
    limits.put("spendLimitCents", spendLimitCents);
    return limits;
  }

  /** The part of {@link #byName} that a table can have. */
  public Map<String, Long> tableLimitsByName() {
    Map<String, Long> limits = new LinkedHashMap<>();
    limits.put("requestUnitsPerSecond", requestUnitsPerSecond);
    limits.put("burstRequestUnits", burstRequestUnits);
    limits.put("connections", (long) connections);
    limits.put("storedBytes", storedBytes);
    return limits;
  }

  /** Replaces the named limits and keeps the others. */
  public Limits with(Map<String, Long> changes) {
    Map<String, Long> limits = byName();
    limits.putAll(changes);
    return of(limits);
  }
}
