package io.pika.manager.usage;

import io.pika.core.model.TenantNames;
import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.UsageDay;
import io.pika.core.rpc.UsageSums;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Answers one query. The size of a table in an hour without a record is found by walking back from its current size. */
public final class HourlyUsage {
  public static final int MAX_ROWS = 200_000;

  /** What one row adds up. */
  public enum Grouping {
    TENANT, TABLE
  }

  /** Selects the hours that overlap [fromMs, toMs). A null tenant or table id means all. */
  public record Query(@Nullable Integer tenant, @Nullable Integer table, Grouping grouping, long fromMs,
      long toMs) {}

  /** The table is a local name, and empty when grouped by tenant. */
  public record Row(Instant hour, String tenant, String table, Amounts used) {}

  /** One tenant or table during the walk. */
  private static final class Series {
    final String name;
    final Map<Integer, UsageSums> hours = new HashMap<>();
    long storedBytes;

    Series(String name) {
      this.name = name;
    }
  }

  private final Query query;
  private final long nowMs;
  private final Map<Integer, Series> series = new HashMap<>();
  /** By table. Its newest day record with a size replaces this, because it may have been written during the query. */
  private final Map<Integer, Long> cachedSizes = new HashMap<>();
  private final Set<Integer> anchored = new HashSet<>();
  private final List<Row> rows = new ArrayList<>();

  HourlyUsage(Query query, long nowMs) {
    this.query = query;
    this.nowMs = nowMs;
  }

  /** Oldest first. Empty if there are more than {@link #MAX_ROWS}. */
  Optional<List<Row>> read(Ledger ledger, int firstDay) {
    ledger.sizes().stream().filter(size -> matches(size.getTable())).forEach(size -> {
      seriesOf(size.getTable()).storedBytes += size.getBytes();
      cachedSizes.put(size.getTable().getId(), size.getBytes());
    });
    int firstHour = Math.max(firstDay * Periods.HOURS_PER_DAY, Periods.hour(query.fromMs));
    for (int hour = Periods.hour(nowMs); hour >= firstHour; hour--) {
      if (hour == Periods.hour(nowMs) || (hour + 1) % Periods.HOURS_PER_DAY == 0) {
        ledger.scanDay(hour / Periods.HOURS_PER_DAY, query.tenant, this::add);
      }
      for (Series each : series.values()) {
        stepBack(each, hour);
      }
      if (rows.size() > MAX_ROWS) {
        return Optional.empty();
      }
    }
    rows.sort(Comparator.comparing(Row::hour).thenComparing(Row::tenant).thenComparing(Row::table));
    return Optional.of(rows);
  }

  private boolean matches(MeteredTable table) {
    return (query.tenant == null || query.tenant == table.getTenant())
        && (query.table == null || query.table == table.getId());
  }

  private Series seriesOf(MeteredTable table) {
    return series.computeIfAbsent(query.grouping == Grouping.TABLE ? table.getId() : table.getTenant(),
        _ -> new Series(table.getName()));
  }

  private void add(UsageDay day) {
    if (!matches(day.getTable())) {
      return;
    }
    Series target = seriesOf(day.getTable());
    if (day.hasStoredBytes() && anchored.add(day.getTable().getId())) {
      target.storedBytes += day.getStoredBytes() - cachedSizes.getOrDefault(day.getTable().getId(), 0L);
    }
    day.getHoursMap().forEach((hour, sums) -> {
      if (hour > Periods.hour(nowMs)) {
        target.storedBytes -= sums.getGrowthBytes();
      } else {
        target.hours.merge(hour, sums, Periods::add);
      }
    });
  }

  private void stepBack(Series each, int hour) {
    long startMs = hour * Periods.HOUR_MS;
    UsageSums sums = Objects.requireNonNullElse(each.hours.remove(hour), UsageSums.getDefaultInstance());
    Amounts used = Amounts.of(sums, each.storedBytes, Math.min(Periods.HOUR_MS, nowMs - startMs));
    each.storedBytes -= sums.getGrowthBytes();
    if (startMs < query.toMs && !used.equals(Amounts.ZERO)) {
      rows.add(new Row(Instant.ofEpochMilli(startMs), TenantNames.tenantOf(each.name),
          query.grouping == Grouping.TABLE ? TenantNames.localOf(each.name) : "", used));
    }
  }
}
