package io.pika.node.server.connection;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The clients that are connected to this node. Any thread. */
public final class ClientConnections {
  private final Map<Long, ClientConnection> byId = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private final AtomicInteger count = new AtomicInteger();
  private volatile int most;

  /** @param most connections at a time (maxclients) */
  public ClientConnections(int most) {
    this.most = most;
  }

  public void most(int connections) {
    most = connections;
  }

  public int most() {
    return most;
  }

  long nextId() {
    return lastId.incrementAndGet();
  }

  /** False when there are too many already; the connection is then not counted. */
  boolean add(ClientConnection connection) {
    if (count.incrementAndGet() > most) {
      count.decrementAndGet();
      return false;
    }
    byId.put(connection.id(), connection);
    return true;
  }

  /** Does nothing for one that was not added. */
  void remove(ClientConnection connection) {
    if (byId.remove(connection.id()) != null) {
      count.decrementAndGet();
    }
  }

  /** Null if the table has no such client. */
  @Nullable
  ClientConnection find(int table, long id) {
    ClientConnection found = byId.get(id);
    return found != null && found.session().table() == table ? found : null;
  }

  public int size() {
    return count.get();
  }

  public Collection<ClientConnection> all() {
    return byId.values();
  }

  public Stream<OutputBudget.Holder> holders() {
    return byId.values().stream().map(ClientConnection::outputWatch);
  }

  /** Those that are on a table, the oldest first. */
  public List<ClientConnection> on(int table) {
    return byId.values().stream().filter(connection -> connection.session().table() == table)
        .sorted(Comparator.comparingLong(ClientConnection::id)).toList();
  }
}
