package io.pika.node.control;

import io.pika.core.disk.TimedWriter;
import io.pika.core.model.Table;
import io.pika.core.rpc.Seen;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the topology's changes and keeps them on disk. Applied first: a node whose disk is full or stalled must still learn
 * who leads what; but it reports only what it would know again after a restart. Used by one thread.
 */
final class TopologyKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(TopologyKeeper.class);

  private final Topology topology;
  private final TopologyCache cache;
  private volatile long durableVersion;
  private volatile Seen seen = Seen.getDefaultInstance();
  /** The cache misses a change that could not be written: only a whole snapshot mends it. */
  private boolean behind;
  private final TimedWriter writer = new TimedWriter("topology-writer", TimeoutClock.system());
  private volatile boolean lastWriteFailed;
  private volatile @Nullable String trouble;
  private volatile Consumer<TopologyChange> whenDurable = _ -> {};

  TopologyKeeper(Topology topology, TopologyCache cache) {
    this.topology = topology;
    this.cache = cache;
    cache.load().forEach(this::saw);
  }

  /** The action runs after each rise of {@link #durableVersion}, on any thread. It must not block. */
  void whenDurable(Consumer<TopologyChange> action) {
    whenDurable = action;
  }

  /** Applies what is on disk; false when there is nothing. */
  boolean load() {
    cache.load().stream().filter(change -> change.version() > 0).forEach(topology::apply);
    cache.release();
    durableVersion = topology.version();
    return durableVersion > 0;
  }

  /** The tables on disk that have several replicas. Applies nothing. */
  List<Table> replicatedTablesOnDisk() {
    Topology stored = new Topology();
    cache.load().stream().filter(change -> change.version() > 0).forEach(stored::apply);
    return List.copyOf(stored.replicatedTables());
  }

  /** Instead of {@link #load}: nothing is known any more, also after a restart. */
  void forget() throws IOException {
    seen = Seen.getDefaultInstance();
    cache.release();
    if (cache.isPersistent()) {
      cache.replace(snapshot());
    }
  }

  /** The newest that was applied, or is on disk. Any thread. */
  Seen seen() {
    return seen;
  }

  private void saw(TopologyChange change) {
    seen = Seen.newBuilder().setEra(change.era()).setVersion(change.version()).build();
  }

  /** False when the change is from a manager that has lost what this node already knows: it is not applied. */
  boolean accept(TopologyChange change) {
    if (change.version() < topology.version()) {
      if (change.snapshot()) {
        trouble = "the manager's topology (version " + change.version()
            + ") is older than this node's (version " + topology.version()
            + "): was the manager restored from an old backup?";
        LOG.error("{}", trouble);
      }
      return !change.snapshot();
    }
    topology.apply(change);
    saw(change);
    write(change);
    return true;
  }

  /** Writes what an earlier attempt could not. Cheap when nothing is owed. */
  void catchUp() {
    if (behind || lastWriteFailed) {
      write(snapshot());
    }
  }

  private void write(TopologyChange change) {
    if (!cache.isPersistent()) {
      durableVersion = topology.version();
      whenDurable.accept(change);
      return;
    }
    if (writer.isStalled()) {
      behind = true;
      return;
    }
    TopologyChange next = behind || lastWriteFailed || change.snapshot() || cache.wantsSnapshot()
        ? snapshot()
        : change;
    long version = topology.version();
    behind = false;
    writer.run(() -> store(next, version));
  }

  /** On the writer's thread. */
  private void store(TopologyChange change, long version) {
    try {
      if (change.snapshot()) {
        cache.replace(change);
      } else {
        cache.append(change);
      }
      lastWriteFailed = false;
      durableVersion = version;
      trouble = null;
      whenDurable.accept(change);
    } catch (IOException | RuntimeException | OutOfMemoryError failure) {
      lastWriteFailed = true;
      if (trouble == null) {
        LOG.warn("the topology could not be written to disk, will try again: {}", failure.getMessage());
      }
      trouble = "the topology could not be written to disk: " + failure.getMessage();
    }
  }

  /** Other threads may call it while no change arrives. */
  TopologyChange snapshot() {
    return new TopologyChange(topology.version(), seen.getEra(), true, List.copyOf(topology.nodes()),
        List.copyOf(topology.tables()), List.of(), List.of(), topology.attachments(), topology.config(),
        List.copyOf(topology.tenants()), List.of());
  }

  long durableVersion() {
    return durableVersion;
  }

  @Nullable
  String trouble() {
    return trouble;
  }
}
