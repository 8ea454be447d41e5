package io.pika.node.quota;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Limits;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.QuotaReply;
import io.pika.core.rpc.QuotaReport;
import io.pika.core.rpc.RateKey;
import io.pika.core.rpc.Restrictions;
import io.pika.core.rpc.TableTraffic;
import io.pika.core.topology.Topology;
import io.pika.node.storage.StorageMeter;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The meters and token buckets of a node. They exist only for tables in recent use. Thread-safe. */
public final class Meters implements StorageMeter, MeterBinder {
  final LongAdder delayed = new LongAdder();
  final LongAdder refusedByRate = new LongAdder();
  final LongAdder refusedByStorage = new LongAdder();
  private final LongAdder requestUnits = new LongAdder();
  private final LongAdder egressBytes = new LongAdder();

  private final Topology topology;
  private final Options options;
  private final LongSupplier nanoTime;
  private final Map<Integer, TableMeter> tables = new ConcurrentHashMap<>();
  private final Map<RateKey, RateLimit> rates = new ConcurrentHashMap<>();
  private final Map<Integer, Long> storedBytes = new ConcurrentHashMap<>();
  private final Map<Integer, TableTraffic> storeRequests = new ConcurrentHashMap<>();
  private volatile Restrictions restrictions = Restrictions.getDefaultInstance();
  /** Among how many nodes a new bucket divides its limit. With a manager it starts with all of it, and any excess is repaid. */
  private volatile int assumedNodes = 1;

  /** The settings {@code metering} and {@code throttle-max-delay}. */
  public record Options(boolean enabled, Duration maxDelay) {}

  public Meters(Topology topology, Options options, LongSupplier nanoTime) {
    this.topology = topology;
    this.options = options;
    this.nanoTime = nanoTime;
  }

  /** A meter for a new connection, which is on the table with the supplied id. */
  public ConnectionMeter connect(IntSupplier table) {
    return new ConnectionMeter(this, table, options.maxDelay.toNanos(), nanoTime);
  }

  /** Null if there is no such table, or nothing is metered. */
  @Nullable
  TableMeter find(int id) {
    Table table = options.enabled && isAvailable() ? topology.table(id) : null;
    return table == null ? null : open(identity(table));
  }

  boolean isAvailable() { return topology.config().featureLevel() >= FeatureLevel.SERVERLESS; }

  TableMeter open(MeteredTable table) {
    return tables.compute(table.getId(),
        (_, known) -> known == null || known.isRetired() ? refresh(new TableMeter(table)) : known);
  }

  private static MeteredTable identity(Table table) {
    return MeteredTable.newBuilder().setId(table.id()).setTenant(table.tenant()).setName(table.name())
        .build();
  }

  private TableMeter refresh(TableMeter meter) {
    Table table = topology.table(meter.table.getId());
    if (table != null) {
      meter.table = identity(table);
      meter.quotas = quotasOf(table);
    }
    return meter;
  }

  private Quotas quotasOf(Table table) {
    Map<RateKey, RateLimit.Rule> rules = new HashMap<>();
    rule("table", table.limits())
        .ifPresent(rule -> rules.put(RateKey.newBuilder().setTable(table.id()).build(), rule));
    tenantRule(table.tenant())
        .ifPresent(rule -> rules.put(RateKey.newBuilder().setTenant(table.tenant()).build(), rule));
    List<RateLimit> limits = new ArrayList<>(rules.size());
    rules.forEach((key, rule) -> {
      limits
          .add(rates.computeIfAbsent(key, _ -> new RateLimit(key, rule, assumedNodes, nanoTime.getAsLong())));
      limits.getLast().apply(rule);
    });
    return new Quotas(limits,
        rules.values().stream().mapToLong(RateLimit.Rule::rate).min().orElse(Long.MAX_VALUE),
        storageError(table));
  }

  private Optional<RateLimit.Rule> tenantRule(int id) {
    Optional<RateLimit.Rule> own = rule("tenant", limitsOfTenant(id));
    Restrictions current = restrictions;
    if (!contains(current.getThrottledTenantsList(), id)) {
      return own;
    }
    long rate = Math.min(current.getBaselineRate(), own.map(RateLimit.Rule::rate).orElse(Long.MAX_VALUE));
    return Optional.of(new RateLimit.Rule(rate, rate, Reply.error(
        "THROTTLED this tenant has reached its monthly allowance or spend limit, and is limited to " + rate
            + " request units per second")));
  }

  private static Optional<RateLimit.Rule> rule(String owner, Limits limits) {
    long rate = limits.requestUnitsPerSecond();
    if (rate == 0) {
      return Optional.empty();
    }
    return Optional
        .of(new RateLimit.Rule(rate, limits.burstRequestUnits() == 0 ? rate : limits.burstRequestUnits(),
            Reply.error("THROTTLED this " + owner + " is over its limit of " + rate
                + " request units per second; retry later")));
  }

  private Limits limitsOfTenant(int id) {
    Tenant tenant = topology.tenant(id);
    return tenant == null ? Limits.NONE : tenant.limits();
  }

  private Reply.@Nullable Err storageError(Table table) {
    if (contains(restrictions.getMaxSizeTablesList(), table.id())) {
      return Reply.error("OOM command not allowed when this table has reached the largest size of a table"
          + " (max-table-size); delete data, or write to another table");
    }
    boolean tableIsFull = contains(restrictions.getFullTablesList(), table.id());
    return tableIsFull || contains(restrictions.getFullTenantsList(), table.tenant())
        ? Reply.error("OOM command not allowed when this " + (tableIsFull ? "table" : "tenant")
            + " is over its storage quota; delete data or raise the quota")
        : null;
  }

  private static boolean contains(List<Integer> ascending, int id) {
    return Collections.binarySearch(ascending, id) >= 0;
  }

  @Override
  public boolean isOverQuota(Table table) {
    return storageError(table) != null;
  }

  @Override
  public long evictAtBytes(int id) {
    Table table = topology.table(id);
    return table == null ? 0 : topology.evictAtBytes(table);
  }

  @Override
  public void stored(int table, long bytes) {
    storedBytes.put(table, bytes);
  }

  @Override
  public void requested(int id, long writes, long reads) {
    Table table = topology.table(id);
    if (table != null && writes + reads > 0 && topology.config().featureLevel() >= FeatureLevel.SAFEGUARDS) {
      storeRequests.merge(id,
          TableTraffic.newBuilder().setTable(identity(table)).setStoreWrites(writes).setStoreReads(reads)
              .build(),
          UsageOutbox::sum);
    }
  }

  /** Moves all counts to the outbox. Only the reporter's thread calls this and the methods below. */
  void drainTo(UsageOutbox outbox, long nowMs) {
    tables.forEach((id, meter) -> {
      TableTraffic traffic = meter.drain();
      requestUnits.add(traffic.getRequestUnits());
      egressBytes.add(traffic.getEgressBytes());
      outbox.add(traffic, nowMs);
      if (meter.isRetired()) {
        tables.remove(id, meter);
      }
    });
    storeRequests.keySet().forEach(id -> outbox.add(requireNonNull(storeRequests.remove(id)), nowMs));
    storedBytes.forEach((table, bytes) -> {
      outbox.stored(table, bytes);
      storedBytes.remove(table, bytes);
    });
  }

  boolean isIdle() { return tables.isEmpty() && rates.isEmpty(); }

  QuotaReport.Builder report(Map<Integer, Integer> connectionsByTable,
      Map<Integer, Integer> connectionsByTenant) {
    QuotaReport.Builder report = QuotaReport.newBuilder().setRestrictionsVersion(restrictions.getVersion());
    long nowNanos = nanoTime.getAsLong();
    Set<RateLimit> inUse = new HashSet<>();
    tables.values().forEach(meter -> inUse.addAll(meter.quotas.rates()));
    rates.values().removeIf(limit -> !inUse.contains(limit) && limit.isAtRest(nowNanos));
    rates.values().forEach(limit -> report.addRates(limit.report(nowNanos)));
    connectionsByTable.forEach((id, count) -> {
      Table table = topology.table(id);
      if (table != null && (table.limits().connections() > 0 || isActiveServerless(table))) {
        report.getConnectionsBuilder().putTables(id, count);
      }
    });
    connectionsByTenant.forEach((id, count) -> {
      if (limitsOfTenant(id).connections() > 0) {
        report.getConnectionsBuilder().putTenants(id, count);
      }
    });
    return report;
  }

  /** The autoscaler needs the connections of these tables. */
  private static boolean isActiveServerless(Table table) {
    return table.isServerless() && !table.computeNodes().isEmpty();
  }

  /** Also picks up limits that have changed in the topology. */
  void apply(QuotaReport report, QuotaReply reply) {
    assumedNodes = 1;
    for (int i = 0; i < reply.getSharesCount(); i++) {
      requireNonNull(rates.get(report.getRates(i).getKey())).apply(reply.getShares(i), nanoTime.getAsLong());
    }
    if (reply.hasRestrictions()) {
      restrictions = reply.getRestrictions();
    }
    tables.values().forEach(this::refresh);
  }

  void managerIsAway() {
    assumedNodes = (int) Math.max(1, topology.nodes().stream()
        .filter(node -> node.has(NodeRole.GATEWAY) || node.has(NodeRole.DATA)).count());
    rates.values().forEach(limit -> limit.fallBackToEqualShare(nanoTime.getAsLong()));
    tables.values().forEach(this::refresh);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    counter("pika.usage.request.units", "Request units of this node's clients", requestUnits)
        .register(registry);
    counter("pika.usage.egress.bytes", "Metered bytes sent to clients", egressBytes).register(registry);
    counter("pika.quota.delays", "Times that a request waited for a rate limit", delayed).register(registry);
    Map.of("rate", refusedByRate, "storage", refusedByStorage)
        .forEach((quota, count) -> counter("pika.quota.refusals", "Requests that a quota refused", count)
            .tag("quota", quota).register(registry));
  }

  private static FunctionCounter.Builder<LongAdder> counter(String name, String description,
      LongAdder count) {
    return FunctionCounter.builder(name, count, LongAdder::doubleValue).description(description);
  }
}
