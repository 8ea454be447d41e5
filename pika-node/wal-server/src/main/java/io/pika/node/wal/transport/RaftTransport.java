package io.pika.node.wal.transport;

import io.pika.core.model.NodeInfo;
import io.pika.core.net.NewAddresses;
import io.pika.core.topology.Topology;
import io.pika.node.service.Credentials;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocking calls between WAL servers, one at a time per connection. Replaces Ratis's transports, which cannot present the cluster secret
 * and keep addresses in the raft log, where changing them needs a quorum. Here addresses come from the topology. Thread-safe.
 */
public final class RaftTransport implements RaftNetwork, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftTransport.class);
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);
  private static final int TICK_MS = 500;
  private static final int MAX_INBOUND = 256;
  private static final int MAX_IDLE_PER_NODE = 16;

  private final Topology topology;
  private final Authenticator authenticator;
  private final ServerSocket listener = new ServerSocket();
  private final Thread acceptor = Thread.ofPlatform().daemon().name("raft-acceptor").unstarted(this::accept);
  private final SocketDeadlines deadlines = new SocketDeadlines(clock());
  private final Semaphore inbound = new Semaphore(MAX_INBOUND);
  private final Map<Integer, Queue<Connection>> idle = new ConcurrentHashMap<>();
  private final Map<Integer, Handler> handlers = new ConcurrentHashMap<>();

  private record Connection(Socket socket, Authenticator.Streams streams) {}

  public RaftTransport(InetSocketAddress address, Topology topology, Credentials credentials)
      throws IOException {
    this.topology = topology;
    authenticator = new Authenticator(credentials);
    try {
      listener.setReuseAddress(true);
      listener.setSoTimeout(TICK_MS);
      listener.bind(address, MAX_INBOUND);
    } catch (IOException error) {
      listener.close();
      throw new IOException("cannot listen on raft-port " + address.getPort() + " of "
          + address.getHostString() + ": " + error.getMessage(), error);
    }
    acceptor.start();
  }

  @Override
  public Topology topology() {
    return topology;
  }

  @Override
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  @Override
  public void register(int group, Handler handler) {
    handlers.put(group, handler);
  }

  @Override
  public void unregister(int group, Handler handler) {
    handlers.remove(group, handler);
  }

  @Override
  public byte[] call(int node, Frame request, Duration timeout) throws IOException {
    Queue<Connection> pool = pool(node);
    long deadline = clock().nanos() + timeout.toNanos();
    while (true) {
      Connection pooled = pool.poll();
      Frame reply;
      try {
        reply = exchange(pooled == null ? connect(node) : pooled, request, timeout, pool);
      } catch (IOException error) {
        if (clock().nanos() - deadline > 0) {
          throw new IOException("no answer within " + timeout.toSeconds() + " s", error);
        }
        if (pooled == null || Thread.currentThread().isInterrupted()) {
          throw error;
        }
        // The pooled connection may predate a restart of the peer.
        continue;
      }
      return reply.result();
    }
  }

  /** Checks that many pooled connections, and opens those that are missing. */
  void keepConnected(int node, int count, Duration timeout) throws IOException {
    Queue<Connection> pool = pool(node);
    int wanted = Math.min(count, MAX_IDLE_PER_NODE);
    for (int i = 0; i < wanted; i++) {
      Connection pooled = pool.size() < wanted ? null : pool.poll();
      // No group has the id 0, so the reply is an error that costs the peer nothing.
      exchange(pooled == null ? connect(node) : pooled, new Frame(Frame.STATUS, 0, new byte[0]), timeout,
          pool);
    }
  }

  private Queue<Connection> pool(int node) {
    return idle.computeIfAbsent(node, _ -> new ArrayBlockingQueue<>(MAX_IDLE_PER_NODE));
  }

  private Frame exchange(Connection connection, Frame request, Duration timeout, Queue<Connection> pool)
      throws IOException {
    boolean pooled = false;
    try {
      deadlines.set(connection.socket(), timeout);
      request.write(connection.streams().out());
      Frame reply = Frame.read(connection.streams().in());
      deadlines.set(connection.socket(), IDLE_TIMEOUT);
      pooled = pool.offer(connection);
      return reply;
    } finally {
      if (!pooled) {
        deadlines.close(connection.socket());
      }
    }
  }

  private Connection connect(int node) throws IOException {
    NodeInfo peer = topology.node(node);
    if (peer == null || peer.profile().raftPort() == 0) {
      throw new IOException("it is not a WAL server of this cluster");
    }
    // A channel's socket is interruptible. Ratis interrupts its senders and waits for them when a leader steps down.
    Socket socket = SocketChannel.open().socket();
    try {
      deadlines.set(socket, clock().extend(TIMEOUT));
      socket.connect(new InetSocketAddress(peer.host(), peer.profile().raftPort()),
          (int) NewAddresses.CONNECT_TIMEOUT.toMillis());
      return new Connection(socket, authenticator.asClient(socket, peer.host()));
    } catch (IOException error) {
      deadlines.close(socket);
      throw error;
    }
  }

  private void accept() {
    while (!listener.isClosed()) {
      deadlines.closeOverdue();
      try {
        Socket socket = listener.accept();
        if (inbound.tryAcquire()) {
          Thread.ofPlatform().daemon().name("raft-inbound").start(() -> serve(socket));
        } else {
          socket.close();
        }
      } catch (IOException error) {
        // A timeout is the tick for the deadlines. Other errors, such as too many open files, must not make this loop spin.
        if (!(error instanceof InterruptedIOException)) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
      }
    }
  }

  private void serve(Socket socket) {
    try {
      deadlines.set(socket, clock().extend(TIMEOUT));
      Authenticator.Streams streams = authenticator.asServer(socket);
      while (true) {
        deadlines.set(socket, IDLE_TIMEOUT);
        Frame request = Frame.read(streams.in());
        request.answer(handlers.get(request.group)).write(streams.out());
      }
    } catch (IOException ended) {
      LOG.debug("raft connection from {} ended: {}", socket.getRemoteSocketAddress(), ended.toString());
    } finally {
      deadlines.close(socket);
      inbound.release();
    }
  }

  /** The port is free when this returns. */
  @Override
  public void close() throws IOException {
    deadlines.closeAll();
    listener.close();
    try {
      acceptor.join(TIMEOUT);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
