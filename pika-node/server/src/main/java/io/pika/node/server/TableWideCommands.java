package io.pika.node.server;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.memory.TenantMemory;
import io.pika.core.model.Partitioner;
import io.pika.node.command.registry.TableSlots;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.scan.RangeExecutor;
import io.pika.node.isolation.WorkerShares;
import io.pika.node.search.command.SearchCommands;
import io.pika.node.search.index.CellCache;
import io.pika.node.search.index.SlotIndexer;
import io.pika.node.search.leader.SearchLeader;
import io.pika.node.server.auth.TableUsers;
import io.pika.node.server.connection.Dispatcher;
import io.pika.node.server.local.RangeCommands;
import io.pika.node.server.local.RangeRunner;
import io.pika.node.server.local.ThreadPools;
import io.pika.node.server.routing.SearchRouter;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.routing.Router;
import io.pika.proxy.routing.RouterOptions;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;

/** Wires the commands over whole tables, among them both halves of search. */
final class TableWideCommands implements MeterBinder {
  private final ServerParts parts;
  private final ThreadPools pools;
  private final TenantMemory memory;
  private final SlotIndexer indexer;
  private final LongAdder rowsRead = new LongAdder();

  TableWideCommands(ServerParts parts, ThreadPools pools, TenantMemory memory) {
    this.parts = parts;
    this.pools = pools;
    this.memory = memory;
    this.indexer = new SlotIndexer(
        new CellCache(vectorCacheBytes(parts.settings().get(NodeSettings.VECTOR_CACHE)),
            parts.timer(), parts.leadership(), new WorkerShares(parts.topology(), parts.self())::shareOf));
  }

  private static long vectorCacheBytes(long setting) {
    long heapBytes = Runtime.getRuntime().maxMemory();
    return setting == 0 ? heapBytes / 8 : Math.min(setting, heapBytes / 4);
  }

  /** What this node runs for the slots that it leads. */
  RangeRunner atLeader() {
    return parts.engine().executor().map(this::onStore).orElse(RangeRunner.REFUSING);
  }

  private RangeRunner onStore(SlotExecutor executor) {
    executor.store().indexWith(indexer);
    RangeExecutor ranges = new RangeExecutor(executor, RouterOptions.DEFAULTS.maxReplyBytes());
    IntFunction<Partitioner> partitioners = table -> TableSlots.of(parts.topology().table(table))
        .partitioner();
    return new RangeCommands(ranges, pools.ranges, pools.counts, parts.random(), partitioners,
        new SearchLeader(ranges, indexer, table -> partitioners.apply(table).common(List.of(new byte[0]))));
  }

  Dispatcher.KeyCommands withSearch(Dispatcher.KeyCommands others, Router router, TableUsers users) {
    SearchCommands commands = new SearchCommands(parts.clock(), parts.timer(), parts.random(),
        () -> parts.topology().config().featureLevel());
    return new SearchRouter(commands, router, users, pools.searches, rowsRead, memory, others);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika.search.rows.read", rowsRead, LongAdder::sum)
        .description("Index rows read for the searches of this node's clients").register(registry);
    FunctionCounter.builder("pika.search.document.updates", indexer, SlotIndexer::updates)
        .description("Documents indexed by writes and backfills in the slots that this node leads")
        .register(registry);
    FunctionCounter.builder("pika.search.document.conversions", indexer, SlotIndexer::conversions)
        .description("Documents whose text postings were converted to blocks in the background")
        .register(registry);
    Gauge.builder("pika.search.vector.cache.bytes", indexer.cells(), CellCache::bytes)
        .description("Heap used by the cached vectors of approximate indexes").register(registry);
    FunctionCounter.builder("pika.search.vector.cache.misses", indexer.cells(), CellCache::loadedRows)
        .description("Vectors that approximate searches read from the store because they were not cached")
        .register(registry);
  }
}
