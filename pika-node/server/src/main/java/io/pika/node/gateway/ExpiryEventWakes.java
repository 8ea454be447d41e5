package io.pika.node.gateway;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.topology.Topology;
import io.pika.node.notification.pubsub.Subscriptions;
import io.pika.proxy.activation.Activator;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** Wakes a suspended table shortly before its next key expires, if a subscriber on this node would hear of that. */
public final class ExpiryEventWakes implements MeterBinder {
  /** Covers the interval of {@link #tick} and the wake itself. */
  private static final long LEAD_MS = 2000;

  private final Topology topology;
  private final Subscriptions subscriptions;
  private final IntPredicate publishesExpiry;
  private final Activator activator;
  private final InstantSource clock;
  private final Set<Integer> waking = ConcurrentHashMap.newKeySet();
  private final LongAdder wakes = new LongAdder();

  public ExpiryEventWakes(Topology topology, Subscriptions subscriptions, IntPredicate publishesExpiry,
      Activator activator, InstantSource clock) {
    this.topology = topology;
    this.subscriptions = subscriptions;
    this.publishesExpiry = publishesExpiry;
    this.activator = activator;
    this.clock = clock;
  }

  /** Every second. Its cost follows the scopes that have subscribers, not the number of tables. */
  public void tick() {
    long soonMs = clock.millis() + LEAD_MS;
    subscriptions.scopes().stream().flatMap(this::tablesOf)
        .filter(table -> expiresBy(table, soonMs) && publishesExpiry.test(table.id())
            && subscriptions.listensForExpiry(table))
        .forEach(table -> wake(table.id()));
  }

  private Stream<Table> tablesOf(int scope) {
    return Tenant.isServerScope(scope)
        ? topology.tablesOf(Tenant.ofServerScope(scope)).stream().filter(table -> table.scope() == scope)
        : Stream.ofNullable(topology.inScope(scope));
  }

  private static boolean expiresBy(Table table, long atMs) {
    Serverless serverless = table.serverless();
    return serverless != null && serverless.phase() == Serverless.Phase.SUSPENDED && !table.blocked()
        && table.state() == TableState.READY
        && serverless.activation().nextExpiryMs() != 0 && serverless.activation().nextExpiryMs() <= atMs;
  }

  private void wake(int table) {
    if (waking.add(table)) {
      wakes.increment();
      activator.hold(table, _ -> waking.remove(table));
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika.gateway.expiry.wakes", wakes, LongAdder::doubleValue)
        .description("Wakes for a subscriber to a table's expiry events").register(registry);
  }
}
