package io.pika.node.engine.eviction;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.store.SlotStatistics;
import io.pika.node.store.WorkingSet;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The evicting tables of a node. It divides what they share: their tenant's quota, and the memory for access sketches. Thread-safe. */
public final class Evictor implements AutoCloseable, MeterBinder {
  private static final int HEAP_SHARE = 16;
  private static final int MAX_CELLS_PER_TABLE = 1 << 22;

  private final SlotExecutor executor;
  private final InstantSource clock;
  private final IntFunction<CompletableFuture<Long>> sizes;
  private final SlotStatistics statistics;
  private final Map<Integer, TableEvictor> tables = new ConcurrentHashMap<>();
  private final Map<Integer, List<TableEvictor>> byTenant = new ConcurrentHashMap<>();
  private final LongAdder evicted = new LongAdder();
  private final long maxCells = Runtime.getRuntime().maxMemory() / HEAP_SHARE / Integer.BYTES;
  /** Steps hold the read lock, so that the store does not close under them. */
  private final ReadWriteLock open = new ReentrantReadWriteLock();
  private volatile boolean closed;
  private long cells;

  /** The function asks the manager for a table's metered size. Its call must have a deadline. */
  public Evictor(SlotExecutor executor, InstantSource clock, IntFunction<CompletableFuture<Long>> sizes) {
    this.sizes = sizes;
    this.executor = executor;
    this.clock = clock;
    this.statistics = new SlotStatistics(executor.store());
  }

  public Set<Integer> tables() {
    return Set.copyOf(tables.keySet());
  }

  /** Starts, changes or with null ends the eviction in a table. Does not block. */
  public synchronized void set(int table, @Nullable EvictionRule rule) {
    TableEvictor known = tables.get(table);
    if (known != null && rule != null && known.rule().policy() == rule.policy()) {
      if (!known.rule().equals(rule)) {
        known.rule(rule);
      }
      return;
    }
    if (known != null) {
      known.close();
      tables.remove(table);
      executor.store().reportAccesses(table, null);
      cells -= known.sketch().cellCount();
      byTenant.computeIfPresent(known.rule().tenant(),
          (_, own) -> own.size() == 1 ? null : own.stream().filter(each -> !each.equals(known)).toList());
    }
    if (rule != null) {
      TableEvictor added = new TableEvictor(this, executor, table, rule);
      tables.put(table, added);
      cells += added.sketch().cellCount();
      byTenant.merge(rule.tenant(), List.of(added),
          (own, one) -> Stream.concat(own.stream(), one.stream()).toList());
      executor.store().reportAccesses(table, added);
      added.written();
    }
  }

  /** The manager's shares follow measurements that are seconds old. Meanwhile, tables that grow together here must fit the quota together. */
  long budgetOf(TableEvictor table) {
    EvictionRule rule = table.rule();
    if (rule.tenantBytes() == 0) {
      return rule.budgetBytes();
    }
    List<TableEvictor> others = byTenant.getOrDefault(rule.tenant(), List.of()).stream()
        .filter(other -> !other.equals(table) && other.estimatedBytes() > 0).toList();
    long left = rule.tenantBytes() - others.stream().mapToLong(TableEvictor::estimatedBytes).sum();
    long equalPart = rule.tenantBytes() / (others.size() + 1);
    if (table.estimatedBytes() > left) {
      others.stream().filter(other -> other.estimatedBytes() > equalPart).forEach(TableEvictor::written);
    }
    return Math.min(rule.budgetBytes(), Math.max(left, equalPart));
  }

  /** A sketch that cannot grow has more collisions, and its policy tends towards random. */
  void fit(AccessSketch sketch, long keys) {
    sketch.age(nowMs());
    boolean grown = true;
    while (grown && sketch.isTooSmallFor(keys) && sketch.cellCount() < MAX_CELLS_PER_TABLE) {
      grown = grow(sketch);
    }
  }

  private synchronized boolean grow(AccessSketch sketch) {
    if (cells + sketch.cellCount() > maxCells
        || tables.values().stream().noneMatch(table -> table.sketch().equals(sketch))) {
      return false;
    }
    cells += sketch.cellCount();
    sketch.grow();
    return true;
  }

  /** Blocks. 0 if the manager does not know the size, or does not answer. */
  long meteredBytes(int table) {
    return sizes.apply(table).exceptionally(_ -> 0L).join();
  }

  long nowMs() {
    return clock.millis();
  }

  void countEvicted(int table, int slot, int keys) {
    evicted.add(keys);
    statistics.countEvicted(table, slot, keys);
  }

  boolean whileOpen(BooleanSupplier step) {
    open.readLock().lock();
    try {
      return !closed && step.getAsBoolean();
    } finally {
      open.readLock().unlock();
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika.evicted.keys", evicted, LongAdder::doubleValue)
        .description("Keys that were evicted at a storage quota").register(registry);
  }

  /** Returns when RocksDB may be closed. It does not wait for a remote read. */
  @Override
  @SuppressWarnings("LockNotBeforeTry") // The lock is taken only to wait for the steps that are running.
  public void close() {
    closed = true;
    tables.values().forEach(TableEvictor::close);
    if (!WorkingSet.isNeeded(executor.store())) {
      open.writeLock().lock();
      open.writeLock().unlock();
    }
  }
}
