package io.pika.manager.control.usage;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless;
import io.pika.core.model.ViewNames;
import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.StoredSize;
import io.pika.core.rpc.TableTraffic;
import io.pika.core.rpc.UsageBatch;
import io.pika.core.rpc.UsageSums;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Gatherers;

/** Keeps the ledger and the alerts current. Its work follows what has changed, not the number of tenants. For one thread. */
final class Accounting {
  /** Spend also changes with time alone, so each tick checks some more tenants. */
  private static final int TENANTS_PER_TICK = 500;
  /** A manager that was stopped cannot know what ran meanwhile. */
  private static final long MAX_TICK_MS = 5000;
  private static final int EXPIRY_TRANSACTIONS_PER_TICK = 4;
  /** Batches wait while the rollup works, so both its steps and its time are limited. */
  private static final int ROLLUP_STEPS_PER_TICK = 128;
  private static final long ROLLUP_NANOS_PER_TICK = 200_000_000;

  final Ledger ledger;
  final StorageQuotas quotas;
  private final Metering.Sources sources;
  private final ClusterState state;
  private final Metering.Options options;
  private final QuotaAlerts alerts;
  private final Rollup rollup;
  /** Not written yet. All of it belongs to the hour of the last flush. */
  private final Map<MeteredTable, UsageSums> compute = new HashMap<>();
  /** Tables whose compute time was written with a batch since the last flush, so that the next flush can skip them. */
  private final Set<MeteredTable> writtenWithBatch = new HashSet<>();
  /** Tables whose size or name may differ from the ledger's. */
  private final Set<Integer> unmeasured = new HashSet<>();
  private Iterator<Integer> sweep = Collections.emptyIterator();
  private long tickedMs;
  private long flushedMs;
  private int expiredBeforeDay;

  Accounting(Metering.Sources sources, Metering.Options options, QuotaAlerts alerts) {
    this.sources = sources;
    this.state = sources.state();
    this.options = options;
    this.alerts = alerts;
    this.ledger = new Ledger(sources.store(), sources.leads());
    this.quotas = new StorageQuotas(state, id -> ledger.size(id).getBytes(), sources.nowMs());
    this.tickedMs = nowMs();
    this.flushedMs = tickedMs;
    this.rollup = new Rollup(ledger, state, options.maxBytes(), tickedMs);
    ledger.sizes().forEach(size -> tableChanged(size.getTable().getId()));
    state.tables().keySet().forEach(this::tableChanged);
    ledger.tenants().forEach(this::checkTenant);
  }

  private long nowMs() {
    return sources.nowMs().getAsLong();
  }

  /** Any thread. */
  int firstRetainedDay() {
    return Math.max(0, Periods.day(nowMs() - options.retention().toMillis()));
  }

  /** Any thread. */
  Budget budget(TenantRecord tenant) {
    long nowMs = nowMs();
    return Budget.of(ledger.month(tenant.id(), nowMs), tenant.limits(), options.prices(), nowMs);
  }

  void record(UsageBatch batch) {
    long nowMs = nowMs();
    Ledger.Update update = update(nowMs);
    // The cursor of an expired day is gone, so its batches could be duplicates.
    if (batch.getHour() / Periods.HOURS_PER_DAY < firstRetainedDay() || !update.claim(batch)) {
      return;
    }
    for (TableTraffic traffic : batch.getTrafficList()) {
      add(update, traffic.getTable(),
          UsageSums.newBuilder().setRequestUnits(traffic.getRequestUnits())
              .setEgressBytes(traffic.getEgressBytes())
              .setStoreWrites(traffic.getStoreWrites()).setStoreReads(traffic.getStoreReads()),
          Math.min(nowMs, batch.getHour() * Periods.HOUR_MS));
      if (batch.getHour() == Periods.hour(nowMs)) {
        addCompute(update, traffic.getTable(), nowMs);
      }
    }
    batch.getStoredBytesMap().forEach((id, bytes) -> {
      TableRecord table = state.table(id);
      if (table != null && table.isServerless() && !table.isView()
          && table.asServerless().storage().node() == batch.getNodeId()) {
        update.resize(identity(table), bytes);
      }
    });
    update.commit().forEach(this::checkTenant);
    batch.getStoredBytesMap().keySet().forEach(this::checkTable);
  }

  private Ledger.Update update(long nowMs) {
    return ledger.update(nowMs, state.config().featureLevel() >= FeatureLevel.SAFEGUARDS
        ? Ledger.OpenHour.HOUR_RECORD
        : Ledger.OpenHour.DAY_RECORD);
  }

  /** Saves a write if the update changes the table's current hour anyway. */
  private void addCompute(Ledger.Update update, MeteredTable table, long nowMs) {
    UsageSums used = Periods.hour(flushedMs) == Periods.hour(nowMs) ? compute.remove(table) : null;
    if (used != null) {
      add(update, table, used.toBuilder(), nowMs);
      writtenWithBatch.add(table);
    }
  }

  private void add(Ledger.Update update, MeteredTable table, UsageSums.Builder used, long atMs) {
    TenantRecord tenant = state.tenant(table.getTenant());
    if (tenant != null && budget(tenant).isExhausted()) {
      used.setFreeCost(options.prices().cost(Amounts.of(used.build(), 0, 0)));
    }
    TableRecord source = ViewNames.isView(table.getName())
        ? state.table(ViewNames.sourceOf(table.getName()))
        : null;
    update.add(source == null || source.tenant() != table.getTenant() ? table : identity(source),
        used.build(), atMs);
  }

  void tableChanged(int id) {
    unmeasured.add(id);
    checkTable(id);
  }

  private void checkTable(int id) {
    TableRecord table = state.table(id);
    if (table == null) {
      alerts.removeTable(id);
      quotas.forget(id);
    } else {
      alerts.check(table, quotas.counted(table));
      alerts.checkSize(table, ledger.size(id).getBytes(), options.maxTableBytes());
    }
  }

  void checkTenant(int id) {
    TenantRecord tenant = state.tenant(id);
    if (tenant == null) {
      alerts.removeTenant(id);
      ledger.removeTenant(id);
    } else {
      Budget budget = budget(tenant);
      alerts.check(tenant, budget, quotas.counted(tenant, budget.storedBytes()));
    }
  }

  /** About once a second. */
  void tick() {
    long nowMs = nowMs();
    sampleCompute(Math.clamp(nowMs - tickedMs, 0, MAX_TICK_MS));
    tickedMs = nowMs;
    if (nowMs - flushedMs >= options.interval().toMillis() || nowMs < flushedMs
        || Periods.hour(nowMs) != Periods.hour(flushedMs)) {
      flush(nowMs);
    }
    quotas.overBudget().forEach(this::checkTable);
    if (!sweep.hasNext()) {
      sweep = ledger.tenants().iterator();
    }
    for (int i = 0; i < TENANTS_PER_TICK && sweep.hasNext(); i++) {
      checkTenant(sweep.next());
    }
    int firstDay = firstRetainedDay();
    for (int i = 0; i < EXPIRY_TRANSACTIONS_PER_TICK && expiredBeforeDay < firstDay; i++) {
      if (!ledger.expire(firstDay)) {
        expiredBeforeDay = firstDay;
      }
    }
    alerts.checkLedger(ledger.bytes(), options.maxBytes());
    rollUp(nowMs);
  }

  private void rollUp(long nowMs) {
    long startNanos = sources.nanoTime().getAsLong();
    for (int i = 0; i < ROLLUP_STEPS_PER_TICK; i++) {
      if (!rollup.step(nowMs) || sources.nanoTime().getAsLong() - startNanos > ROLLUP_NANOS_PER_TICK) {
        return;
      }
    }
  }

  /** A dedicated node's time is divided equally among its active tables. Time on a shared node is not billed. */
  private void sampleCompute(long elapsedMs) {
    for (NodeRecord node : state.nodes().stream().filter(each -> !each.isShared()).toList()) {
      List<TableRecord> active = state.tablesOfCompute(node.id()).stream()
          .filter(table -> table.asServerless().phase() == Serverless.Phase.ACTIVE).toList();
      for (int i = 0; i < active.size(); i++) {
        TableRecord table = active.get(i);
        compute.merge(identity(table), UsageSums.newBuilder().setComputeMs((elapsedMs + i) / active.size())
            .setCapacityUnitMs(elapsedMs * table.asServerless().scaling().desired().halfUnits() / 2).build(),
            Periods::add);
      }
    }
  }

  private void flush(long nowMs) {
    Map<MeteredTable, UsageSums> due = new HashMap<>(compute);
    if (Periods.hour(nowMs) == Periods.hour(flushedMs)) {
      due.keySet().removeAll(writtenWithBatch);
    }
    inUpdates(due.entrySet(), (update, used) -> add(update, used.getKey(), used.getValue().toBuilder(),
        Math.min(flushedMs, nowMs)));
    compute.keySet().removeAll(due.keySet());
    writtenWithBatch.clear();
    inUpdates(unmeasured, this::measure);
    unmeasured.forEach(this::checkTable);
    unmeasured.clear();
    flushedMs = nowMs;
  }

  private <T> void inUpdates(Collection<T> items, BiConsumer<Ledger.Update, T> step) {
    items.stream().gather(Gatherers.windowFixed(Ledger.MAX_TABLES_PER_UPDATE)).forEach(part -> {
      Ledger.Update update = update(nowMs());
      part.forEach(item -> step.accept(update, item));
      update.commit().forEach(this::checkTenant);
    });
  }

  private void measure(Ledger.Update update, int id) {
    TableRecord table = state.table(id);
    StoredSize known = ledger.size(id);
    if (table != null && !table.isView()) {
      update.resize(identity(table),
          table.isServerless()
              ? known.getBytes()
              : sources.classicBytes().apply(table).orElse(known.getBytes()));
    } else if (known.hasTable()) {
      update.resize(known.getTable(), 0);
    }
  }

  private static MeteredTable identity(TableRecord table) {
    return MeteredTable.newBuilder().setId(table.id()).setTenant(table.tenant()).setName(table.name())
        .build();
  }
}
