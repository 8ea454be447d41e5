package io.pika.node.notification.tracking;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.SlotRange;
import io.pika.core.topology.Topology;
import io.pika.node.notification.feed.Feed;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The client's side of tracking: subscribes to the changes of each table that a client of this node tracks. Any thread. */
public final class Tracking implements MeterBinder {
  final AtomicLong keyBytes = new AtomicLong();
  final LongAdder invalidations = new LongAdder();
  final LongAdder flushes = new LongAdder();
  private final Feed feed;
  private final Topology topology;
  private final long maxKeyBytes;
  private final Map<Integer, Subscription> tables = new HashMap<>();

  private final class Subscription {
    final TrackedTable table;
    final CompletableFuture<Void> ready;
    Set<KeyChanges.Term> terms;
    int clients;

    Subscription(int id) {
      table = new TrackedTable(id);
      terms = terms(id);
      ready = feed.subscribe(id, table);
    }
  }

  /** @param maxKeyBytes memory for the tracked keys of all clients; one client may use a quarter */
  public Tracking(Feed feed, Topology topology, long maxKeyBytes) {
    this.feed = feed;
    this.topology = topology;
    this.maxKeyBytes = maxKeyBytes;
    topology.listen(_ -> flushAfterFailover());
  }

  /**
   * Starts tracking keys for one client.
   *
   * @param wakeUp called on any thread when there may be something to {@link Tracker#take}; must not block
   */
  public synchronized Tracker open(int table, TrackingOptions options, Runnable wakeUp) {
    Subscription subscription = tables.computeIfAbsent(table, Subscription::new);
    subscription.clients++;
    return new Tracker(this, subscription.table, options, wakeUp);
  }

  /** Completes when the leaders have been asked for changes. A tracker that starts earlier gets a flush. */
  public synchronized CompletableFuture<Void> ready(Tracker tracker) {
    return Objects.requireNonNull(tables.get(tracker.table())).ready;
  }

  synchronized void release(int table) {
    if (--Objects.requireNonNull(tables.get(table)).clients == 0) {
      tables.remove(table);
      feed.unsubscribe(table);
    }
  }

  boolean isOverBudget(long clientBytes) {
    return clientBytes > maxKeyBytes / 4 || keyBytes.get() > maxKeyBytes;
  }

  /** A new leader may lack writes that clients have cached. */
  private synchronized void flushAfterFailover() {
    tables.forEach((id, subscription) -> {
      Set<KeyChanges.Term> now = terms(id);
      if (!now.containsAll(subscription.terms)) {
        subscription.table.gap();
      }
      subscription.terms = now;
    });
  }

  private Set<KeyChanges.Term> terms(int table) {
    return KeyChanges.Term.of(topology.table(table), range -> range.leader() != SlotRange.NO_LEADER);
  }

  private synchronized int clients() {
    return tables.values().stream().mapToInt(subscription -> subscription.clients).sum();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika.tracking.clients", this, Tracking::clients)
        .description("Connections with CLIENT TRACKING on").register(registry);
    Gauge.builder("pika.tracking.memory.bytes", keyBytes, AtomicLong::doubleValue)
        .description("Estimated memory of tracked keys").register(registry);
    FunctionCounter.builder("pika.tracking.invalidations", invalidations, LongAdder::doubleValue)
        .description("Keys invalidated in client caches").register(registry);
    FunctionCounter.builder("pika.tracking.flushes", flushes, LongAdder::doubleValue)
        .description("Times that a client was told to drop its whole cache").register(registry);
    FunctionCounter.builder("pika.tracking.losses", feed.losses(), LongAdder::doubleValue)
        .description("Failed polls and queue overflows of changed keys between nodes").register(registry);
  }
}
