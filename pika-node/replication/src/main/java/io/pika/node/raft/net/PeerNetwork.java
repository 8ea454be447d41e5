package io.pika.node.raft.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.pika.core.model.NodeInfo;
import io.pika.core.topology.Topology;
import io.pika.node.wal.transport.Frame;
import io.pika.node.wal.transport.RaftNetwork;
import io.pika.proxy.peer.PeerStream;
import io.pika.proxy.peer.PeerStreams;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries raft calls over peer streams, so data nodes need no further port. A stream has one call at a time. Thread-safe.
 *
 * <pre>| 32 | type u8 | group u32 | body |</pre>
 */
public final class PeerNetwork implements RaftNetwork, AutoCloseable {
  /** No replication or full sync message starts with it. */
  private static final byte MARKER = 32;
  private static final int MAX_HANDLERS = 256;
  private static final int MAX_IDLE_PER_NODE = 16;

  private final Topology topology;
  private final PeerStreams streams;
  private final InetSocketAddress address;
  private final Map<Integer, Handler> handlers = new ConcurrentHashMap<>();
  private final Map<Integer, Queue<Connection>> idle = new ConcurrentHashMap<>();
  private final ExecutorService workers = new ThreadPoolExecutor(0, MAX_HANDLERS, 10, TimeUnit.SECONDS,
      new SynchronousQueue<>(), Thread.ofPlatform().daemon().name("raft-inbound").factory());

  public PeerNetwork(Topology topology, PeerStreams streams, InetSocketAddress address) {
    this.topology = topology;
    this.streams = streams;
    this.address = address;
  }

  /** Answers the streams that carry raft calls, and passes on the others. */
  public PeerStream.Acceptor acceptor(PeerStream.Acceptor others) {
    return (node, stream) -> new Inbound(stream, () -> others.accept(node, stream));
  }

  @Override
  public byte[] call(int node, Frame request, Duration timeout) throws IOException {
    Queue<Connection> pool = idle.computeIfAbsent(node, _ -> new ArrayBlockingQueue<>(MAX_IDLE_PER_NODE));
    Connection connection = pool.poll();
    while (connection != null && (connection.lost || connection.stream.isCompletedExceptionally())) {
      connection = pool.poll();
    }
    if (connection == null) {
      connection = connect(node);
    }
    boolean pooled = false;
    try {
      long deadline = System.nanoTime() + timeout.toNanos();
      PeerStream stream = connection.stream.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      Frame reply = connection.exchange(stream, request).get(deadline - System.nanoTime(),
          TimeUnit.NANOSECONDS);
      pooled = pool.offer(connection);
      return reply.result();
    } catch (ExecutionException lost) {
      throw new IOException("the connection failed", lost);
    } catch (TimeoutException silent) {
      // After a partition, each idle connection could cost another timeout.
      closeAll(pool);
      throw new IOException("no answer within " + timeout.toSeconds() + " s", silent);
    } catch (InterruptedException stopping) {
      // Each election round interrupts its calls. A handshake that takes longer than a round must still finish.
      pooled = !connection.stream.isDone() && pool.offer(connection);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    } finally {
      if (!pooled) {
        connection.close();
      }
    }
  }

  private Connection connect(int node) throws IOException {
    NodeInfo peer = topology.node(node);
    if (peer == null || workers.isShutdown()) {
      throw new IOException(peer == null ? "it is not a node of this cluster" : "this node is stopping");
    }
    Connection connection = new Connection();
    streams.open(peer, stream -> {
      connection.stream.complete(stream);
      return connection;
    }, () -> connection.stream.completeExceptionally(new IOException("it is not reachable")));
    return connection;
  }

  private static void closeAll(Queue<Connection> pool) {
    for (Connection each = pool.poll(); each != null; each = pool.poll()) {
      each.close();
    }
  }

  private static void send(PeerStream stream, Frame frame) {
    stream.write(
        out -> out.writeByte(MARKER).writeByte(frame.type).writeInt(frame.group).writeBytes(frame.body));
  }

  private static Frame read(ByteBuf in) {
    in.skipBytes(1);
    return new Frame(in.readByte(), in.readInt(), ByteBufUtil.getBytes(in));
  }

  private static final class Connection implements PeerStream.Receiver {
    private final CompletableFuture<PeerStream> stream = new CompletableFuture<>();
    private volatile CompletableFuture<Frame> reply = new CompletableFuture<>();
    private volatile boolean lost;

    Future<Frame> exchange(PeerStream open, Frame request) {
      reply = new CompletableFuture<>();
      if (lost) {
        closed();
      }
      send(open, request);
      return reply;
    }

    @Override
    public void received(ByteBuf message) {
      reply.complete(read(message));
    }

    @Override
    public void closed() {
      lost = true;
      reply.completeExceptionally(new IOException("the connection was closed"));
    }

    void close() {
      var _ = stream.thenAccept(PeerStream::close);
    }
  }

  private final class Inbound implements PeerStream.Receiver {
    private final PeerStream stream;
    private final Supplier<PeerStream.Receiver> fallback;
    private PeerStream.@Nullable Receiver other;

    Inbound(PeerStream stream, Supplier<PeerStream.Receiver> fallback) {
      this.stream = stream;
      this.fallback = fallback;
    }

    @Override
    public void received(ByteBuf message) {
      if (other != null || message.getByte(message.readerIndex()) != MARKER) {
        other = other == null ? fallback.get() : other;
        other.received(message);
        return;
      }
      Frame request = read(message);
      try {
        workers.execute(() -> send(stream, request.answer(handlers.get(request.group))));
      } catch (RejectedExecutionException busy) {
        stream.close();
      }
    }

    @Override
    public void closed() {
      if (other != null) {
        other.closed();
      }
    }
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
  public Topology topology() {
    return topology;
  }

  @Override
  public InetSocketAddress address() {
    return address;
  }

  @Override
  public void close() {
    workers.shutdown();
    idle.values().forEach(PeerNetwork::closeAll);
  }
}
