package io.pika.node.storage.client;

import io.grpc.Channel;
import io.pika.node.service.ServiceChannels;
import io.pika.node.service.ServiceServer;
import java.util.HashMap;
import java.util.Map;

/**
 * Spreads the read calls of a process over as many connections to each server as they need. A call that found its connection full would
 * wait without keep-alives, and the server would look dead. Thread-safe.
 */
final class ReadConnections {
  /** Beyond these, calls wait on the last one. */
  private static final int MAX_CONNECTIONS = 16;
  /** Half of the first connection: WAL calls share it and must not queue behind reads. */
  private static final int SHARED_CALLS = ServiceServer.MAX_CALLS_PER_CONNECTION / 2;

  private record Connection(int node, int number) {}

  private final ServiceChannels channels;
  /** Idle calls count too. */
  private final Map<Connection, Integer> openCalls = new HashMap<>();

  ReadConnections(ServiceChannels channels) {
    this.channels = channels;
  }

  /** For short calls. */
  Channel shared(int node) {
    return channels.to(node);
  }

  /** Does not wait for the server. */
  ReadCall start(int node, ReadCall.Use use) {
    Connection connection = take(node);
    Channel channel;
    try {
      channel = channels.to(node, connection.number);
    } catch (RuntimeException e) {
      release(connection);
      throw e;
    }
    return ReadCall.start(channel, use, () -> release(connection));
  }

  private synchronized Connection take(int node) {
    Connection connection = new Connection(node, 0);
    while (isFull(connection) && connection.number < MAX_CONNECTIONS - 1) {
      connection = new Connection(node, connection.number + 1);
    }
    openCalls.merge(connection, 1, Integer::sum);
    return connection;
  }

  private boolean isFull(Connection connection) {
    int limit = connection.number == 0 ? SHARED_CALLS : ServiceServer.MAX_CALLS_PER_CONNECTION;
    return openCalls.getOrDefault(connection, 0) >= limit;
  }

  private synchronized void release(Connection connection) {
    openCalls.computeIfPresent(connection, (_, calls) -> calls == 1 ? null : calls - 1);
  }
}
