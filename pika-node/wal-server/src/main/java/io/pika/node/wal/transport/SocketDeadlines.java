package io.pika.node.wal.transport;

import io.pika.core.time.TimeoutClock;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes sockets whose deadline has passed. Unlike a read timeout, this also ends a blocked write or a trickling handshake. Thread-safe. */
final class SocketDeadlines {
  private static final Logger LOG = LoggerFactory.getLogger(SocketDeadlines.class);

  private final Map<Socket, Long> deadlines = new ConcurrentHashMap<>();
  private final TimeoutClock clock;
  private volatile boolean closed;

  SocketDeadlines(TimeoutClock clock) {
    this.clock = clock;
  }

  void set(Socket socket, Duration timeout) {
    deadlines.put(socket, clock.nanos() + timeout.toNanos());
    if (closed) {
      close(socket);
    }
  }

  void closeOverdue() {
    long now = clock.nanos();
    deadlines.forEach((socket, deadline) -> {
      if (now - deadline > 0) {
        close(socket);
      }
    });
  }

  void close(Socket socket) {
    deadlines.remove(socket);
    try {
      socket.close();
    } catch (IOException error) {
      LOG.debug("closing a raft connection failed", error);
    }
  }

  /** Includes sockets that are registered later. */
  void closeAll() {
    closed = true;
    deadlines.keySet().forEach(this::close);
  }
}
