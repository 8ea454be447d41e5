package io.pika.node.server.connection;

import com.github.benmanes.caffeine.cache.Ticker;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.settings.Settings;
import io.pika.node.server.auth.LeakyBuckets;
import io.pika.node.server.session.Addresses;
import io.pika.node.server.socket.ProxyProtocol;
import io.pika.node.settings.NodeSettings;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Keeps clients that have not logged in from using up a node's accept rate or its {@code maxclients}. Any thread. */
public final class ConnectionGuard implements MeterBinder {
  private static final long SECOND_NANOS = 1_000_000_000;

  private final Settings settings;
  private final LeakyBuckets<String> accepted;
  /** By source, oldest first. */
  private final Map<String, Set<ClientConnection>> unauthenticated = new LinkedHashMap<>();
  private final LongAdder throttled = new LongAdder();
  private final LongAdder evicted = new LongAdder();

  public ConnectionGuard(Settings settings, Ticker clock) {
    this.settings = settings;
    this.accepted = new LeakyBuckets<>(clock);
  }

  /** Applies {@code connection-rate-limit}, with a burst of one second. */
  synchronized boolean accepts(String source) {
    int perSecond = settings.get(NodeSettings.CONNECTION_RATE_LIMIT);
    if (perSecond == 0) {
      return true;
    }
    long costNanos = SECOND_NANOS / perSecond;
    if (accepted.levelNanos(source) + costNanos > SECOND_NANOS) {
      throttled.increment();
      return false;
    }
    accepted.add(source, costNanos);
    return true;
  }

  /** The connection is new or was reset. One that may use tables without a password needs no login, and is never evicted. */
  public synchronized void awaitLogin(ClientConnection connection) {
    if (!connection.session().isLoopback() || settings.get(NodeSettings.REQUIRE_PASSWORD)) {
      unauthenticated.computeIfAbsent(source(connection), _ -> new LinkedHashSet<>()).add(connection);
    }
  }

  /** The connection has logged in or closed. */
  public synchronized void forget(ClientConnection connection) {
    unauthenticated.computeIfPresent(source(connection), (_, connections) -> {
      connections.remove(connection);
      return connections.isEmpty() ? null : connections;
    });
  }

  /** The oldest unauthenticated connection of the source with the most, if that has more than the newcomer's. The caller closes it. */
  synchronized @Nullable ClientConnection evictFor(ClientConnection newcomer) {
    Set<ClientConnection> largest = unauthenticated.values().stream().max(Comparator.comparingInt(Set::size))
        .orElse(Set.of());
    if (largest.size() <= unauthenticated.getOrDefault(source(newcomer), Set.of()).size()) {
      return null;
    }
    ClientConnection oldest = largest.iterator().next();
    forget(oldest);
    evicted.increment();
    return oldest;
  }

  private static String source(ClientConnection connection) {
    return Addresses.source(ProxyProtocol.clientAddress(connection.channel()));
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika.connections.throttled", throttled, LongAdder::doubleValue)
        .description("Connections refused by connection-rate-limit").register(registry);
    FunctionCounter.builder("pika.connections.evicted", evicted, LongAdder::doubleValue)
        .description("Unauthenticated connections closed to make room under maxclients").register(registry);
  }
}
