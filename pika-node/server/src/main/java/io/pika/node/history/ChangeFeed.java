package io.pika.node.history;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.fairness.FairExecutor;
import io.pika.node.fairness.Share;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.ChangeRows;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the PKCHANGES calls of a node share. It keeps no state for a consumer between calls. Thread-safe. */
public final class ChangeFeed implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);
  /** A running read holds up to about 10 MB. */
  private static final int THREADS = Math.clamp(Runtime.getRuntime().maxMemory() >> 25, 4, 32);
  private static final int MAX_QUEUED = 1 << 16;

  record PageStart(LogId log, ChangeRows.Start start) {}

  final Topology topology;
  final ChangeSource source;
  final InstantSource clock;
  final LogWatches watches;
  final LongAdder delivered = new LongAdder();
  final LongAdder staleCursors = new LongAdder();
  /** The rest of a page and the next page, for the call that continues where the last one stopped. */
  final Cache<PageStart, ChangePage.Found> pages = Caffeine.newBuilder()
      .expireAfterWrite(Duration.ofSeconds(5))
      .maximumWeight(Runtime.getRuntime().maxMemory() / 16)
      .weigher((PageStart _, ChangePage.Found page) -> page.heapBytes())
      .executor(Runnable::run).build();
  private final ExecutorService threads = Executors
      .newCachedThreadPool(Thread.ofPlatform().daemon().name("changes-", 0).factory());
  final FairExecutor queue = new FairExecutor(threads, THREADS, MAX_QUEUED);
  private final String clusterSecret;

  public ChangeFeed(Topology topology, ChangeSource source, String clusterSecret, InstantSource clock) {
    this.topology = topology;
    this.source = source;
    this.clusterSecret = clusterSecret;
    this.clock = clock;
    this.watches = new LogWatches(topology, source);
  }

  /** Never blocks. The supplier is asked for the client's current permissions, on another thread. */
  public ChangeCall start(Table table, ChangeQuery query, Supplier<Predicate<byte[]>> readable) {
    LogId log = LogId.of(topology, table);
    ChangeCall call = new ChangeCall(this, log, query,
        new ChangeReader(this, log, query, new ChangeCursors(clusterSecret, log), readable));
    call.start();
    return call;
  }

  /** Fetches a page while its consumer works through the previous one. If that fails, the consumer's own read reports why. */
  void readAhead(Table table, PageStart next, long end) {
    boolean _ = queue.offer(Share.of(topology, table.id()), () -> {
      try {
        if (source.read(table, next.start(), end) instanceof ChangePage.Found page) {
          pages.put(next, page);
        }
      } catch (StorageException e) {
        LOG.debug("Cannot read the changes of table {} in advance", table.id(), e);
      }
    });
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika.changes.delivered", delivered, LongAdder::sum)
        .description("Changes that PKCHANGES has returned").register(registry);
    FunctionCounter.builder("pika.changes.stale.cursors", staleCursors, LongAdder::sum)
        .description("Cursors refused as too old, or as from before a restore or reshard").register(registry);
    Gauge.builder("pika.changes.waiting", watches, LogWatches::waiting)
        .description("Consumers that wait for a change").register(registry);
  }

  @Override
  public void close() {
    queue.stop();
    threads.shutdownNow();
  }
}
