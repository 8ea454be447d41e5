package io.pika.manager.control.usage;

import io.pika.core.rpc.Restrictions;
import io.pika.manager.plan.Alert;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Who is near or over a quota, as alerts for people and as restrictions for nodes. Thread-safe. */
public final class QuotaAlerts {
  /** Of each kind, in the list for operators. */
  private static final int MAX_LISTED = 100;
  private static final String STORAGE_HINT = "writes that add data are refused; delete data, raise the quota or set an eviction policy";

  private final long baselineRate;
  /** By tenant or table id. */
  private final NavigableMap<Integer, Alert> warned = new TreeMap<>();
  private final NavigableMap<Integer, Alert> throttled = new TreeMap<>();
  private final NavigableMap<Integer, Alert> fullTenants = new TreeMap<>();
  private final NavigableMap<Integer, Alert> fullTables = new TreeMap<>();
  private final NavigableMap<Integer, Alert> maxSizeTables = new TreeMap<>();
  private @Nullable Alert fullLedger;
  private @Nullable Restrictions restrictions;

  QuotaAlerts(long baselineRate) {
    this.baselineRate = baselineRate;
  }

  synchronized void check(TenantRecord tenant, Budget budget, long storedBytes) {
    String limit = budget.allowancePercent() >= budget.spendPercent()
        ? "monthly allowance"
        : "monthly spend limit";
    Alert warning = null;
    if (budget.percent() >= 50 && !budget.isExhausted()) {
      boolean nearly = budget.percent() >= 75;
      warning = alert(nearly ? Alert.Code.BUDGET_NEARLY_USED : Alert.Code.BUDGET_HALF_USED, tenant,
          "has used " + (nearly ? 75 : 50) + " % of its " + limit,
          "at 100 % it is limited to " + baselineRate + " request units per second");
    }
    set(warned, tenant.id(), warning);
    set(throttled, tenant.id(),
        budget.isExhausted()
            ? alert(Alert.Code.BUDGET_EXHAUSTED, tenant, "has reached its " + limit,
                "it is limited to " + baselineRate
                    + " request units per second until the month ends or the limit is raised")
            : null);
    set(fullTenants, tenant.id(), exceeds(storedBytes, tenant.limits().storedBytes())
        ? alert(Alert.Code.STORAGE_QUOTA_EXCEEDED, tenant, "is over its storage quota", STORAGE_HINT)
        : null);
  }

  synchronized void check(TableRecord table, long storedBytes) {
    set(fullTables, table.id(), exceeds(storedBytes, table.limits().storedBytes())
        ? new Alert(Alert.Code.STORAGE_QUOTA_EXCEEDED, "table " + table.name() + " is over its storage quota",
            STORAGE_HINT, 0, table.id(), table.tenant())
        : null);
  }

  /** Unlike a quota, the limit also holds for a table that evicts. A classic table is limited by its nodes' disks. */
  synchronized void checkSize(TableRecord table, long storedBytes, long maxBytes) {
    set(maxSizeTables, table.id(), table.isServerless() && exceeds(storedBytes, maxBytes)
        ? new Alert(Alert.Code.TABLE_TOO_LARGE,
            "table " + table.name() + " has reached the largest size of a table (max-table-size)",
            "writes that add data are refused; delete data, or move some to another table", 0, table.id(),
            table.tenant())
        : null);
  }

  synchronized void checkLedger(long bytes, long maxBytes) {
    fullLedger = bytes <= maxBytes / 4 * 3
        ? null
        : new Alert(Alert.Code.USAGE_NEARLY_FULL,
            "usage records take " + 100 * bytes / maxBytes + " % of their " + (maxBytes >> 10)
                + " KiB in the metadata store; above 100 %, old usage is merged into daily and monthly totals",
            "old usage moves to the object store at feature level 3 if a storage server can write there;"
                + " otherwise lower usage-retention or raise the manager's -Xmx",
            0, Alert.NO_TABLE);
  }

  private static boolean exceeds(long bytes, long quota) {
    return quota > 0 && bytes > quota;
  }

  private static Alert alert(Alert.Code code, TenantRecord tenant, String condition, String hint) {
    return new Alert(code, "tenant " + tenant.name() + " " + condition, hint, 0, Alert.NO_TABLE, tenant.id());
  }

  synchronized void removeTenant(int id) {
    List.of(warned, throttled, fullTenants).forEach(alerts -> set(alerts, id, null));
  }

  synchronized void removeTable(int id) {
    set(fullTables, id, null);
    set(maxSizeTables, id, null);
  }

  private void set(Map<Integer, Alert> alerts, int id, @Nullable Alert alert) {
    if (alert == null ? alerts.remove(id) != null : alerts.put(id, alert) == null) {
      restrictions = null;
    }
  }

  /** Whether the table or its tenant is over a storage quota, or the table is too large. */
  public synchronized boolean isFull(TableRecord table) {
    return fullTables.containsKey(table.id()) || maxSizeTables.containsKey(table.id())
        || fullTenants.containsKey(table.tenant());
  }

  public synchronized Restrictions restrictions() {
    if (restrictions == null) {
      NavigableSet<Integer> full = new TreeSet<>(fullTables.keySet());
      full.addAll(maxSizeTables.keySet());
      // Random, so that the versions of two terms differ.
      restrictions = Restrictions.newBuilder().setVersion(ThreadLocalRandom.current().nextLong() | 1)
          .setBaselineRate(baselineRate)
          .addAllFullTables(full).addAllMaxSizeTables(maxSizeTables.keySet())
          .addAllFullTenants(fullTenants.keySet())
          .addAllThrottledTenants(throttled.keySet()).build();
    }
    return restrictions;
  }

  public synchronized List<Alert> list() {
    return Stream.concat(Stream.ofNullable(fullLedger),
        Stream.of(warned, throttled, fullTenants, fullTables, maxSizeTables)
            .flatMap(alerts -> alerts.values().stream().limit(MAX_LISTED)))
        .toList();
  }

  /** Those of every tenant and table, without the bound of {@link #list}. */
  public synchronized List<Alert> all() {
    return Stream.of(warned, throttled, fullTenants, fullTables, maxSizeTables)
        .flatMap(alerts -> alerts.values().stream()).toList();
  }

  public synchronized List<Alert> of(int tenant) {
    return Stream.concat(
        Stream.of(warned, throttled, fullTenants).flatMap(alerts -> Stream.ofNullable(alerts.get(tenant))),
        Stream.of(fullTables, maxSizeTables).flatMap(alerts -> alerts.values().stream())
            .filter(alert -> alert.tenant() == tenant))
        .toList();
  }
}
