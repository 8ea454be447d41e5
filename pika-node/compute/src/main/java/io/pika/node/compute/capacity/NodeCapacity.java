package io.pika.node.compute.capacity;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.CapacityReport;
import io.pika.core.rpc.LoadSample;
import io.pika.core.topology.Topology;
import io.pika.node.compute.SharedLimits;
import io.pika.node.store.PageCaches;
import io.pika.node.store.api.stats.RemoteStats;
import io.pika.proxy.peer.PeerRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Charges a compute node's CPU time to its tables. A dedicated node holds them to their capacity units, and a shared node to their tenants'
 * {@link FairShares}. Requests and heartbeats drive it, so it has no timer. Thread-safe.
 */
public final class NodeCapacity implements MeterBinder {
  private static final long CHARGE_INTERVAL_NANOS = 20_000_000;
  private static final long LARGE_REQUEST_BYTES = 1 << 20;
  /** A shared node forgets a table that has been idle for this long. */
  private static final long IDLE_NANOS = 3_000_000_000L;
  /** A shared node does not report a table that uses less. */
  private static final double MIN_REPORTED_CORES = 0.01;
  /** Of CPU time per second and unit of weight, on a shared node. The rest is background work, which must not make a quiet tenant look busy. */
  private static final double MAX_CHARGE_PER_WEIGHT = 300;

  final LongAdder delayedRequests = new LongAdder();
  private final Options options;
  private final PageCaches caches;
  private final LongSupplier cpuNanos;
  private final LongSupplier nanoTime;
  private final Map<Integer, TableCapacity> tables = new ConcurrentHashMap<>();
  private final FairShares shares;
  private volatile CrashSuspects suspects;
  /** Null unless the node is shared. */
  private volatile @Nullable Topology shared;
  private double usedCores;
  private volatile boolean anyLimited;
  private volatile long chargedAtNanos;
  private volatile long chargedCpuNanos;

  /**
   * The size of a unit, of this process and of its machine.
   *
   * @param self this node's id
   * @param hostUnits 0: the same as this process
   */
  public record Options(int self, CapacityUnit unit, int cores, int hostUnits) {}

  public NodeCapacity(Options options, PageCaches caches, LongSupplier cpuNanos, LongSupplier nanoTime) {
    this.options = options;
    this.caches = caches;
    this.cpuNanos = cpuNanos;
    this.nanoTime = nanoTime;
    this.chargedAtNanos = nanoTime.getAsLong();
    this.shares = new FairShares(options.cores);
    this.suspects = new CrashSuspects(nanoTime, () -> {});
  }

  /** The callback must send a heartbeat soon, and not block. Set it before the node has tables. */
  public void announceSuspectsBy(Runnable heartbeat) {
    suspects = new CrashSuspects(nanoTime, heartbeat);
  }

  /** Takes the sizes from the topology from now on. That of a compute node holds only its own tables. */
  public void follow(Topology topology) {
    topology.listen(_ -> resize(topology));
    resize(topology);
  }

  private synchronized void resize(Topology topology) {
    if (topology.isShared(options.self)) {
      shared = topology;
      return;
    }
    Map<Integer, Double> units = new HashMap<>();
    Set<Integer> exempt = new HashSet<>();
    for (Table table : topology.tables()) {
      Serverless serverless = table.serverless();
      if (serverless != null && serverless.phase() != Serverless.Phase.SUSPENDED) {
        units.put(table.id(), serverless.scaling().desired().halfUnits() / 2.0);
        if (serverless.phase() != Serverless.Phase.ACTIVE || !table.layout().pending().isEmpty()
            || isPrewarming(table)) {
          exempt.add(table.id());
        }
      }
    }
    resize(units, exempt);
  }

  private boolean isPrewarming(Table table) {
    return table.layout().followers().contains(options.self)
        && !table.layout().readyReaders().contains(options.self);
  }

  /**
   * Sets the units of all tables, by id; 0 is no limit.
   *
   * @param exempt tables that wake, suspend or move. Clients wait for that work, and it is no reason to grow
   */
  synchronized void resize(Map<Integer, Double> units, Set<Integer> exempt) {
    charge();
    tables.keySet().retainAll(units.keySet());
    units
        .forEach(
            (id, size) -> tables.computeIfAbsent(id, _ -> new TableCapacity(options.unit, 0)).resize(size));
    exempt.forEach(id -> Objects.requireNonNull(tables.get(id)).exempt());
    anyLimited = reservedUnits() > 0;
  }

  public boolean isExhausted(int id) {
    TableCapacity table = tables.get(id);
    return table != null && (table.isExhausted() || (shared != null && shares.isExhausted(table.tenant)));
  }

  /** The longest request that the node accepts. */
  long maxRequestBytes() {
    return shared == null ? Long.MAX_VALUE : SharedLimits.OF_PROCESS.requestBytes();
  }

  /** A shared node keeps an entry only for the tables that are in use. */
  private @Nullable TableCapacity find(int id) {
    TableCapacity known = tables.get(id);
    Topology topology = shared;
    Table table = known != null || topology == null ? null : topology.table(id);
    return table == null
        ? known
        : tables.computeIfAbsent(id,
            _ -> new TableCapacity(options.unit, table.tenant() == Tenant.DEFAULT_ID ? -id : table.tenant()));
  }

  void count(PeerRequest request) {
    TableCapacity table = find(request.table());
    if (table != null) {
      table.workload.add(request.command());
      if (request.command().readableBytes() >= LARGE_REQUEST_BYTES && shared != null) {
        suspects.sentLargeRequest(request.table());
      }
    }
  }

  /** Counts a batch that has run without a peer request. A hot path. */
  public void count(int id, int reads, int writes, int requestBytes) {
    TableCapacity table = find(id);
    if (table != null) {
      table.workload.add(reads, writes, requestBytes);
    }
    chargeIfDue();
  }

  /** A script or another long command of the table has started. Returns what to call at its end. */
  public Runnable longCommandStarted(int id) {
    Runnable charged = scanStarted(id);
    if (shared == null || find(id) == null) {
      return charged;
    }
    long startedNanos = nanoTime.getAsLong();
    suspects.started(id);
    return () -> {
      charged.run();
      suspects.ended(id, nanoTime.getAsLong() - startedNanos);
    };
  }

  /** The same for a command over the whole table. Its memory is bounded, so it makes no crash suspect. */
  public Runnable scanStarted(int id) {
    TableCapacity table = find(id);
    if (table == null) {
      return () -> {};
    }
    table.workload.longCommandStarted(nanoTime.getAsLong());
    return () -> table.workload.longCommandEnded(nanoTime.getAsLong());
  }

  void chargeIfDue() {
    if (anyLimited && nanoTime.getAsLong() - chargedAtNanos >= CHARGE_INTERVAL_NANOS) {
      charge();
    }
  }

  private synchronized void charge() {
    long nowNanos = nanoTime.getAsLong();
    long elapsedNanos = nowNanos - chargedAtNanos;
    chargedAtNanos = nowNanos;
    long totalNanos = cpuNanos.getAsLong();
    double weights = 0;
    for (TableCapacity table : tables.values()) {
      weights += table.updateWeight(nowNanos, elapsedNanos);
    }
    double nanosPerWeight = (totalNanos - chargedCpuNanos) / weights;
    if (shared == null) {
      tables.values().forEach(table -> table.charge(nanosPerWeight, elapsedNanos));
    } else {
      chargeShares(Math.min(nanosPerWeight, MAX_CHARGE_PER_WEIGHT * elapsedNanos / 1e9), elapsedNanos);
      double kept = Math.pow(0.5, elapsedNanos / 1e9);
      usedCores = kept * usedCores + (1 - kept) * (totalNanos - chargedCpuNanos) / Math.max(1, elapsedNanos);
    }
    chargedCpuNanos = totalNanos;
  }

  private void chargeShares(double nanosPerWeight, long elapsedNanos) {
    tables.values().removeIf(table -> table.idleNanos() >= IDLE_NANOS);
    Map<Integer, Double> byTenant = new HashMap<>();
    tables.values().forEach(
        table -> byTenant.merge(table.tenant, table.charge(nanosPerWeight, elapsedNanos), Double::sum));
    shares.charge(byTenant, elapsedNanos);
    anyLimited = shares.isContended();
  }

  /** For a heartbeat. Also applies the cache limits, because a table attaches some time after its size is known. */
  public synchronized CapacityReport report() {
    charge();
    double nodeUnits = options.cores / options.unit.cores();
    CapacityReport.Builder report = CapacityReport.newBuilder().setNodeUnits(nodeUnits)
        .setHostUnits(options.hostUnits == 0 ? nodeUnits : options.hostUnits)
        .setMaxRequestBytes(SharedLimits.OF_PROCESS.requestBytes());
    if (shared != null) {
      tables.forEach((id, table) -> {
        LoadSample sample = table.sample(RemoteStats.NONE);
        if (sample.getDemandUnits() * options.unit.cores() >= MIN_REPORTED_CORES) {
          report.putTables(id, sample);
        }
      });
      return report.setUsedUnits(usedCores / options.unit.cores()).addAllSuspects(suspects.current()).build();
    }
    tables.forEach((id, table) -> {
      caches.limit(id,
          table.units() == 0 ? Long.MAX_VALUE : (long) (table.units() * options.unit.cacheBytes()));
      report.putTables(id, table.sample(caches.stats(id)));
    });
    return report.build();
  }

  private double reservedUnits() {
    return tables.values().stream().mapToDouble(TableCapacity::units).sum();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika.compute.capacity.units", this::reservedUnits)
        .description("Capacity units of this node's limited tables")
        .register(registry);
    FunctionCounter.builder("pika.compute.cpu.seconds", this, capacity -> capacity.chargedCpuNanos / 1e9)
        .description("CPU time without the JIT compiler and the garbage collector").register(registry);
    FunctionCounter.builder("pika.compute.throttled.requests", delayedRequests, LongAdder::doubleValue)
        .description("Forwarded requests that waited for their table's CPU budget").register(registry);
  }
}
