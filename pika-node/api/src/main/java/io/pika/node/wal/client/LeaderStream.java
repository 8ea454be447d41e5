package io.pika.node.wal.client;

import io.pika.core.model.NodeInfo;
import io.pika.core.tls.ClusterTls;
import io.pika.core.topology.Topology;
import io.pika.node.wal.stream.AppendStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this process's append stream to the leader of one group. It connects in the background, so no call waits for it. Thread-safe. */
final class LeaderStream implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderStream.class);
  private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int group;
  private final Topology topology;
  private final Supplier<String> credential;
  private final @Nullable ClusterTls tls;
  private volatile @Nullable Connection current;
  private boolean connecting;
  private long nextConnectNanos = System.nanoTime();
  private boolean closed;

  private record Connection(int node, AppendStream stream) {}

  LeaderStream(int group, Topology topology, Supplier<String> credential, @Nullable ClusterTls tls) {
    this.group = group;
    this.topology = topology;
    this.credential = credential;
    this.tls = tls;
  }

  /** Null unless a stream to that node is open. */
  @Nullable
  AppendStream to(int node) {
    Connection connection = current;
    return connection != null && connection.node == node && connection.stream.isOpen()
        ? connection.stream
        : null;
  }

  /** The node has answered as the leader, and accepts streams. */
  synchronized void follow(int node) {
    if (closed || connecting || to(node) != null || System.nanoTime() - nextConnectNanos < 0) {
      return;
    }
    connecting = true;
    Thread.ofVirtual().name("wal-connect").start(() -> connected(connect(node)));
  }

  private @Nullable Connection connect(int node) {
    NodeInfo leader = topology.node(node);
    try {
      return leader == null
          ? null
          : new Connection(node, AppendStream
              .connect(new InetSocketAddress(leader.host(), leader.profile().servicePort()), group,
                  credential, tls));
    } catch (IOException | RuntimeException error) {
      LOG.info("WAL group {}: no append stream to node {}, so calls use gRPC: {}", group, node,
          error.toString());
      return null;
    }
  }

  private synchronized void connected(@Nullable Connection next) {
    connecting = false;
    nextConnectNanos = System.nanoTime() + RECONNECT_NANOS;
    disconnect();
    current = next;
    if (closed) {
      disconnect();
    }
  }

  /** Calls that wait on the stream continue over gRPC. */
  void disconnect() {
    Connection connection = current;
    if (connection != null) {
      connection.stream.close();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    disconnect();
  }
}
