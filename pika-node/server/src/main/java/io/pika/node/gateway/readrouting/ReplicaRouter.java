package io.pika.node.gateway.readrouting;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.KeyFinder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What the {@link ReadPipeline}s of a node share: barriers, the choice of replicas and the calls to them. Thread-safe. */
public final class ReplicaRouter {
  /** For a replica's answer, including its cache misses. */
  public static final int TIMEOUT_MS = 1000;

  private final int self;
  private final Upstream upstream;
  private final PeerTimer timer;
  private final LocalReplica local;
  private final Supplier<RandomGenerator> random;
  /** Of the tables that have readers. */
  private final Map<Integer, ReaderSelector> selectors = new ConcurrentHashMap<>();
  final ReadMetrics metrics = new ReadMetrics();
  final ReadBarriers barriers;

  /** Creates the router of the node {@code self}; {@code random} supplies the calling thread's generator. */
  public ReplicaRouter(int self, Topology topology, Upstream upstream, PeerTimer timer, LocalReplica local,
      Supplier<RandomGenerator> random) {
    this.self = self;
    this.upstream = upstream;
    this.timer = timer;
    this.local = local;
    this.random = random;
    this.barriers = new ReadBarriers(upstream, metrics);
    topology.listen(_ -> selectors.keySet().removeIf(table -> !hasReaders(topology.table(table))));
  }

  /** Whether a serverless table has a ready reader. A hot path. */
  public static boolean hasReaders(@Nullable Table table) {
    if (table == null || !table.isServerless()) {
      return false;
    }
    for (ComputeLayout.Reader reader : table.layout().readers()) {
      if (reader.ready()) {
        return true;
      }
    }
    return false;
  }

  public boolean hasReplica(Table table, int slot) {
    return table.isServerless() ? hasReaders(table) : local.follows(table, slot);
  }

  public MeterBinder metrics() {
    return metrics;
  }

  /** Chooses the replica of each read. False if there is none. */
  boolean assign(Table table, List<PendingRead> reads) {
    if (!table.isServerless()) {
      reads.forEach(read -> read.node = self);
      return true;
    }
    ReaderSelector selector = selector(table);
    List<Integer> nodes = selector.candidates(table, timer.nowMs());
    if (nodes.isEmpty()) {
      return false;
    }
    RandomGenerator chance = random.get();
    int hotNode = nodes.get(chance.nextInt(nodes.size()));
    for (PendingRead read : reads) {
      long hash = ReaderSelector.hash(read.request.arg(KeyFinder.keyPositions(read.request)[0]));
      if (nodes.size() > 1 && selector.count(hash, chance)) {
        metrics.hot.increment();
        read.node = hotNode;
      } else {
        read.node = ReaderSelector.owner(hash, nodes);
      }
    }
    return true;
  }

  /** Calls back on the loop with the results of the leading reads, or with null if the replica has failed. */
  void send(int node, Table table, int protocol, List<ReadFrames.Read> reads, Executor loop,
      Consumer<@Nullable List<ReadFrames.Result>> then) {
    Upstream.Callback callback = outcome -> {
      List<ReadFrames.Result> results = ReadFrames.open(outcome, ReadFrames::decodeResults);
      boolean failed = results == null || results.size() > reads.size();
      if (failed && table.isServerless()) {
        selector(table).avoid(node, timer.nowMs());
      }
      loop.execute(() -> then.accept(failed ? null : results));
    };
    ReadFrames.Reads batch = new ReadFrames.Reads(table.partitionVersion(), reads);
    if (node == self) {
      local.read(table.id(), protocol, batch, loop, callback);
    } else {
      int slot = reads.getFirst().slot();
      upstream.send(node,
          new PeerRequest(table.id(), slot, slot, 0, PeerRequest.Order.NONE, protocol, TIMEOUT_MS,
              ReadFrames.encodeReads(batch)),
          callback);
    }
  }

  private ReaderSelector selector(Table table) {
    return selectors.computeIfAbsent(table.id(), _ -> new ReaderSelector());
  }
}
