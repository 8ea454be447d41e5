package io.pika.manager.control.usage;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.UsageDay;
import io.pika.core.rpc.UsageSums;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Answers one query. The size of a table in an hour without a record is found by walking back from its current size, one day at a time.
 * Only the selected hours are kept in memory, in encoded form.
 */
public final class HourlyUsage {
  public static final int MAX_ROWS = 200_000;
  /** A series with its name and its place in the maps. */
  private static final int SERIES_BYTES = 250;
  private static final int PARALLEL_READS = 8;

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
    final UsageReport.Label label;
    /** A UsageDay with the selected hours that the walk has not reached yet; empty if there are none. */
    Bytes hours = Bytes.EMPTY;
    long storedBytes;
    boolean hasRows;

    Series(UsageReport.Label label) {
      this.label = label;
    }

    UsageDay decode() {
      return hours.size() == 0
          ? UsageDay.getDefaultInstance()
          : UsageRecords.decode(hours, UsageDay.parser());
    }

    boolean isIdle() { return storedBytes == 0 && hours.size() == 0; }
  }

  private final Query query;
  private final long nowMs;
  private final long maxBytes;
  private final int lastHour;
  private final Map<Integer, Series> series = new HashMap<>();
  /** By table. Today's last record with a size replaces the cached size, because it may have been written during the query. */
  private final Map<Integer, Long> currentSizes = new HashMap<>();
  private final UsageReport report = new UsageReport();
  /** The decoded hours of {@link #adding}. A tenant's records come in a row, so its series is encoded only after the last of them. */
  private final Map<Integer, UsageSums> added = new HashMap<>();
  private @Nullable Series adding;
  private int firstHour;
  private long encodedBytes;
  private boolean tooLarge;

  HourlyUsage(Query query, long nowMs, long maxBytes) {
    this.query = query;
    this.nowMs = nowMs;
    this.maxBytes = maxBytes;
    this.lastHour = Periods.hour(Math.min(nowMs, query.toMs - 1));
  }

  /** Empty if it has more than {@link #MAX_ROWS} or needs too much memory. */
  Optional<UsageReport> read(Ledger ledger, int firstDay, Segment.Reader archive) throws IOException {
    firstHour = Math.max(firstDay * Periods.HOURS_PER_DAY, Periods.hour(query.fromMs));
    if (firstHour > lastHour) {
      return Optional.of(report);
    }
    ledger.sizes().forEach(size -> setCurrentSize(size.getTable(), size.getBytes()));
    for (int day = Periods.day(nowMs); day >= firstHour / Periods.HOURS_PER_DAY && fits(); day--) {
      boolean today = day == Periods.day(nowMs);
      List<String> objects = ledger.scanDay(day, query.tenant, record -> {
        if (today && record.hasStoredBytes()) {
          setCurrentSize(record.getTable(), record.getStoredBytes());
        }
        add(record);
      });
      addArchived(objects, archive);
      finishSeries();
      if (day <= lastHour / Periods.HOURS_PER_DAY) {
        addRows(day);
      }
      series.values().removeIf(each -> each.isIdle() && !each.hasRows);
    }
    return fits() ? Optional.of(report) : Optional.empty();
  }

  private void addArchived(List<String> objects, Segment.Reader archive) throws IOException {
    try {
      objects.stream().takeWhile(_ -> fits())
          .gather(Gatherers.mapConcurrent(PARALLEL_READS, object -> fetch(archive, object)))
          .forEachOrdered(this::addSegment);
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  private static byte[] fetch(Segment.Reader archive, String object) {
    try {
      return archive.read(object);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private void addSegment(byte[] content) {
    try {
      Segment.decode(content, this::add);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Stays false once it is, because records are skipped from then on. */
  private boolean fits() {
    tooLarge |= report.size() > MAX_ROWS
        || report.bytes() + encodedBytes + (long) series.size() * SERIES_BYTES > maxBytes;
    return !tooLarge;
  }

  private boolean selects(MeteredTable table) {
    return (query.tenant == null || query.tenant == table.getTenant())
        && (query.table == null || query.table == table.getId()) && fits();
  }

  private Series seriesOf(MeteredTable table) {
    boolean byTable = query.grouping == Grouping.TABLE;
    return series.computeIfAbsent(byTable ? table.getId() : table.getTenant(),
        _ -> new Series(new UsageReport.Label(TenantNames.tenantOf(table.getName()),
            byTable ? TenantNames.localOf(table.getName()) : "")));
  }

  private void setCurrentSize(MeteredTable table, long bytes) {
    if (selects(table)) {
      seriesOf(table).storedBytes += bytes - currentSizes.getOrDefault(table.getId(), 0L);
      currentSizes.put(table.getId(), bytes);
    }
  }

  private void add(UsageDay record) {
    if (!selects(record.getTable())) {
      return;
    }
    Series target = seriesOf(record.getTable());
    if (!target.equals(adding)) {
      finishSeries();
      adding = target;
      added.putAll(target.decode().getHoursMap());
    }
    record.getHoursMap().forEach((hour, sums) -> {
      if (hour > lastHour) {
        target.storedBytes -= sums.getGrowthBytes();
      } else if (hour >= firstHour) {
        added.merge(hour, sums, Periods::add);
      }
    });
  }

  private void finishSeries() {
    if (adding != null) {
      setHours(adding, UsageDay.newBuilder().putAllHours(added).build());
      adding = null;
      added.clear();
    }
  }

  private void setHours(Series target, UsageDay hours) {
    encodedBytes -= target.hours.size();
    target.hours = hours.getHoursCount() == 0 ? Bytes.EMPTY : UsageRecords.encode(hours);
    encodedBytes += target.hours.size();
  }

  private void addRows(int day) {
    int from = Math.max(firstHour, day * Periods.HOURS_PER_DAY);
    int to = Math.min(lastHour, (day + 1) * Periods.HOURS_PER_DAY - 1);
    List<Series> sorted = series.values().stream().filter(each -> !each.isIdle())
        .sorted(Comparator.comparing(each -> each.label, UsageReport.Label.ORDER)).toList();
    for (int i = 0; i < sorted.size() && fits(); i++) {
      stepBack(sorted.get(i), from, to);
    }
  }

  private void stepBack(Series each, int fromHour, int toHour) {
    UsageDay.Builder left = each.decode().toBuilder();
    for (int hour = toHour; hour >= fromHour; hour--) {
      UsageSums sums = left.getHoursOrDefault(hour, UsageSums.getDefaultInstance());
      left.removeHours(hour);
      Amounts used = Amounts.of(sums, each.storedBytes,
          Math.min(Periods.HOUR_MS, nowMs - hour * Periods.HOUR_MS));
      each.storedBytes -= sums.getGrowthBytes();
      if (!used.equals(Amounts.ZERO)) {
        report.add(hour, each.label, used);
        each.hasRows = true;
      }
    }
    setHours(each, left.build());
  }
}
