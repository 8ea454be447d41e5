package io.pika.node.server.connection;

import io.pika.core.topology.Topology;
import io.pika.node.server.auth.ConnectionQuotas;
import io.pika.node.server.session.Session;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The clients that are connected to this node. Any thread. */
public final class ClientConnections {
  private final Map<Long, ClientConnection> byId = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private final AtomicInteger count = new AtomicInteger();
  private final ConnectionGuard guard;
  private final Topology topology;
  private final ConnectionQuotas quotas;
  private final LongSupplier nanoTime;
  private final long startedNanos;
  private volatile int most;

  /** @param most connections at a time (maxclients) */
  public ClientConnections(int most, ConnectionGuard guard, ConnectionQuotas quotas, Topology topology,
      LongSupplier nanoTime) {
    this.topology = topology;
    this.most = most;
    this.guard = guard;
    this.quotas = quotas;
    this.nanoTime = nanoTime;
    this.startedNanos = nanoTime.getAsLong();
  }

  public void most(int connections) {
    most = connections;
  }

  public int most() {
    return most;
  }

  ConnectionGuard guard() {
    return guard;
  }

  /** Ids follow the clock. With a counter, the gaps would tell a tenant how often the others connect. */
  long nextId() {
    long micros = (nanoTime.getAsLong() - startedNanos) / 1000;
    return lastId.updateAndGet(last -> Math.max(last + 1, micros));
  }

  /** False when there are too many already; the connection is then not counted. */
  boolean add(ClientConnection connection) {
    if (count.incrementAndGet() > most) {
      ClientConnection evicted = guard.evictFor(connection);
      if (evicted == null) {
        count.decrementAndGet();
        return false;
      }
      remove(evicted);
      evicted.cut();
    }
    byId.put(connection.id(), connection);
    guard.awaitLogin(connection);
    return true;
  }

  /** Does nothing for one that was not added. */
  void remove(ClientConnection connection) {
    guard.forget(connection);
    quotas.release(connection.session());
    if (byId.remove(connection.id()) != null) {
      count.decrementAndGet();
    }
  }

  /** Null if the scope has no such client. */
  @Nullable
  ClientConnection find(int scope, long id) {
    ClientConnection found = byId.get(id);
    return found != null && found.session().scope() == scope ? found : null;
  }

  public int size() {
    return count.get();
  }

  public Collection<ClientConnection> all() {
    return byId.values();
  }

  /** Bytes of requests that were read and not answered. */
  public long inputBytes() {
    return byId.values().stream().mapToLong(ClientConnection::inputBytes).sum();
  }

  /** The scopes that clients are in. */
  public Set<Integer> scopes() {
    return byId.values().stream().map(connection -> connection.session().scope()).collect(Collectors.toSet());
  }

  /** Those that are on a table or another one of its scope, the oldest first. */
  public List<ClientConnection> on(int table) {
    if (table == Session.NO_TABLE) {
      return List.of();
    }
    int scope = topology.scope(table);
    return byId.values().stream().filter(connection -> connection.session().scope() == scope)
        .sorted(Comparator.comparingLong(ClientConnection::id)).toList();
  }
}
