package io.pika.manager.usage;

import io.pika.core.model.Serverless;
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

  final Ledger ledger;
  private final Metering.Sources sources;
  private final ClusterState state;
  private final Metering.Options options;
  private final QuotaAlerts alerts;
  private final Map<MeteredTable, UsageSums> compute = new HashMap<>();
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
    this.tickedMs = nowMs();
    this.flushedMs = tickedMs;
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
    Ledger.Update update = ledger.update(nowMs);
    // The cursor of an expired day is gone, so its batches could be duplicates.
    if (batch.getHour() / Periods.HOURS_PER_DAY < firstRetainedDay() || !update.claim(batch)) {
      return;
    }
    for (TableTraffic traffic : batch.getTrafficList()) {
      add(update, traffic.getTable(),
          UsageSums.newBuilder().setRequestUnits(traffic.getRequestUnits())
              .setEgressBytes(traffic.getEgressBytes()),
          Math.min(nowMs, batch.getHour() * Periods.HOUR_MS));
    }
    batch.getStoredBytesMap().forEach((id, bytes) -> {
      TableRecord table = state.table(id);
      if (table != null && table.isServerless()
          && table.asServerless().storage().node() == batch.getNodeId()) {
        update.resize(identity(table), bytes);
      }
    });
    update.commit().forEach(this::checkTenant);
    batch.getStoredBytesMap().keySet().forEach(this::checkTable);
  }

  private void add(Ledger.Update update, MeteredTable table, UsageSums.Builder used, long atMs) {
    TenantRecord tenant = state.tenant(table.getTenant());
    if (tenant != null && budget(tenant).isExhausted()) {
      used.setFreeCost(options.prices().cost(Amounts.of(used.build(), 0, 0)));
    }
    update.add(table, used.build(), atMs);
  }

  void tableChanged(int id) {
    unmeasured.add(id);
    checkTable(id);
  }

  private void checkTable(int id) {
    TableRecord table = state.table(id);
    if (table == null) {
      alerts.removeTable(id);
    } else {
      alerts.check(table, ledger.size(id).getBytes());
    }
  }

  void checkTenant(int id) {
    TenantRecord tenant = state.tenant(id);
    if (tenant == null) {
      alerts.removeTenant(id);
      ledger.removeTenant(id);
    } else {
      alerts.check(tenant, budget(tenant));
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
  }

  /** A compute node's time is divided equally among its active tables. */
  private void sampleCompute(long elapsedMs) {
    for (NodeRecord node : state.nodes()) {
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
    inUpdates(compute.entrySet(), (update, used) -> add(update, used.getKey(),
        used.getValue().toBuilder(), Math.min(flushedMs, nowMs)));
    compute.clear();
    inUpdates(unmeasured, this::measure);
    unmeasured.forEach(this::checkTable);
    unmeasured.clear();
    flushedMs = nowMs;
  }

  private <T> void inUpdates(Collection<T> items, BiConsumer<Ledger.Update, T> step) {
    items.stream().gather(Gatherers.windowFixed(Ledger.MAX_TABLES_PER_UPDATE)).forEach(part -> {
      Ledger.Update update = ledger.update(nowMs());
      part.forEach(item -> step.accept(update, item));
      update.commit().forEach(this::checkTenant);
    });
  }

  private void measure(Ledger.Update update, int id) {
    TableRecord table = state.table(id);
    StoredSize known = ledger.size(id);
    if (table != null) {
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
