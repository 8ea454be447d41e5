package io.pika.node.wal.stream;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.tls.ClusterTls;
import io.pika.node.service.ServiceRules;
import io.pika.node.service.StreamService;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Accepts append streams and gives each a thread. A compute node has one stream per group, and its newest replaces the others, so it
 * cannot use up the server. A client that is refused stays with gRPC, which tells it the reason. Thread-safe.
 */
public final class AppendStreamServer implements StreamService {
  private static final int MAX_STREAMS = 2048;

  private final ServiceRules rules;
  private final @Nullable ClusterTls tls;
  private final @Nullable SslContext tlsContext;
  private final IntPredicate hasGroup;
  private final Function<WalExecuteRequest, CompletableFuture<WalReply>> service;
  private final Set<ServedStream> streams = ConcurrentHashMap.newKeySet();
  private final Map<Owner, ServedStream> ofComputeNodes = new ConcurrentHashMap<>();
  private boolean closed;

  private record Owner(int node, int group) {}

  /** The service's future never fails. */
  public AppendStreamServer(ServiceRules rules, @Nullable ClusterTls tls, IntPredicate hasGroup,
      Function<WalExecuteRequest, CompletableFuture<WalReply>> service) {
    this.rules = rules;
    this.tls = tls;
    this.tlsContext = tls == null ? null : tls.server();
    this.hasGroup = hasGroup;
    this.service = service;
  }

  @Override
  public void accept(SocketChannel channel, long deadline) throws IOException {
    PlainStream socket = new PlainStream(channel);
    try {
      ServedStream stream = authenticate(socket, deadline);
      if (!hasGroup.test(stream.group())) {
        throw new IOException("there is no WAL group " + stream.group());
      }
      start(stream);
    } catch (IOException | RuntimeException refused) {
      socket.close();
      throw refused;
    }
  }

  private ServedStream authenticate(PlainStream socket, long deadline) throws IOException {
    if (tls == null || tlsContext == null) {
      return new ServedStream(new FrameStream(socket), rules, () -> null, service, deadline);
    }
    ClusterTls cluster = tls;
    SSLEngine engine = tlsContext.newEngine(ByteBufAllocator.DEFAULT);
    return new ServedStream(new FrameStream(new TlsStream(socket, engine, deadline)), rules,
        () -> cluster.sessionRefusal(engine.getSession()), service, deadline);
  }

  private synchronized void start(ServedStream stream) throws IOException {
    if (closed || streams.size() >= MAX_STREAMS) {
      throw new IOException(closed ? "the server is stopping" : "there are too many append streams");
    }
    Owner owner = new Owner(stream.computeNode(), stream.group());
    ServedStream replaced = owner.node == 0 ? null : ofComputeNodes.put(owner, stream);
    if (replaced != null) {
      replaced.close();
    }
    streams.add(stream);
    Thread.ofPlatform().daemon().name("wal-stream").start(() -> {
      try {
        stream.serve();
      } finally {
        streams.remove(stream);
        ofComputeNodes.remove(owner, stream);
      }
    });
  }

  /** The number of open streams. */
  public int size() {
    return streams.size();
  }

  @Override
  public synchronized void close() {
    closed = true;
    streams.forEach(ServedStream::close);
  }
}
