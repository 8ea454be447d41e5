package io.pika.node.compute.capacity;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.rpc.CapacityReport;
import io.pika.core.topology.Topology;
import io.pika.node.store.PageCaches;
import io.pika.proxy.peer.PeerRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** Charges a compute node's CPU time to its tables. Requests and heartbeats drive it, so it has no timer. Thread-safe. */
public final class NodeCapacity implements MeterBinder {
  private static final long CHARGE_INTERVAL_NANOS = 20_000_000;

  final LongAdder delayedRequests = new LongAdder();
  private final Options options;
  private final PageCaches caches;
  private final LongSupplier cpuNanos;
  private final LongSupplier nanoTime;
  private final Map<Integer, TableCapacity> tables = new ConcurrentHashMap<>();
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
  }

  /** Takes the sizes from the topology from now on. That of a compute node holds only its own tables. */
  public void follow(Topology topology) {
    topology.listen(_ -> resize(topology));
    resize(topology);
  }

  private synchronized void resize(Topology topology) {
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
        .forEach((id, size) -> tables.computeIfAbsent(id, _ -> new TableCapacity(options.unit)).resize(size));
    exempt.forEach(id -> Objects.requireNonNull(tables.get(id)).exempt());
    anyLimited = reservedUnits() > 0;
  }

  boolean isExhausted(int id) {
    TableCapacity table = tables.get(id);
    return table != null && table.isExhausted();
  }

  void count(PeerRequest request) {
    TableCapacity table = tables.get(request.table());
    if (table != null) {
      table.workload.add(request.command());
    }
  }

  /** A script or another long command of the table has run for so long. */
  public void countLongCommand(int id, long nanos) {
    TableCapacity table = tables.get(id);
    if (table != null) {
      table.workload.estimatedNanos.add(nanos);
    }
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
      weights += table.updateWeight(elapsedNanos);
    }
    for (TableCapacity table : tables.values()) {
      table.charge((totalNanos - chargedCpuNanos) / weights, elapsedNanos);
    }
    chargedCpuNanos = totalNanos;
  }

  /** For a heartbeat. Also applies the cache limits, because a table attaches some time after its size is known. */
  public synchronized CapacityReport report() {
    charge();
    double nodeUnits = options.cores / options.unit.cores();
    CapacityReport.Builder report = CapacityReport.newBuilder().setNodeUnits(nodeUnits)
        .setHostUnits(options.hostUnits == 0 ? nodeUnits : options.hostUnits);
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
