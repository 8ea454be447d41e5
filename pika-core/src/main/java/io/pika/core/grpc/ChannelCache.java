package io.pika.core.grpc;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.pika.core.model.NodeInfo;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Channels to the service ports of nodes, one per key, opened on first use. Callers set their own deadlines. Not thread-safe. */
public final class ChannelCache<K> implements AutoCloseable {
  private static final int MAX_CHANNELS = 1024;

  private record Entry(NodeInfo node, ManagedChannel channel) {}

  private final RpcTransport transport;
  private final @Nullable SslContext tls;
  private final UnaryOperator<NettyChannelBuilder> options;
  /** The least recently used first. */
  private final SequencedMap<K, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  /** The TLS context is null if the cluster has no certificates. */
  public ChannelCache(@Nullable SslContext tls, UnaryOperator<NettyChannelBuilder> options) {
    this(RpcTransport.TCP, tls, options);
  }

  public ChannelCache(RpcTransport transport, @Nullable SslContext tls,
      UnaryOperator<NettyChannelBuilder> options) {
    this.transport = transport;
    this.tls = tls;
    this.options = options;
  }

  /** Returns the key's channel. If it has none, opens one to this node. */
  public Channel get(K key, NodeInfo node) {
    ManagedChannel channel = entries.computeIfAbsent(key, _ -> new Entry(node, open(node))).channel();
    if (entries.size() > MAX_CHANNELS) {
      entries.pollFirstEntry().getValue().channel().shutdown();
    }
    if (channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE) {
      // Callers pace their retries; gRPC's own back-off grows to two minutes.
      channel.resetConnectBackoff();
    }
    return channel;
  }

  private ManagedChannel open(NodeInfo node) {
    NettyChannelBuilder builder = options
        .apply(transport.channel(node.host(), node.profile().servicePort()))
        .keepAliveTime(10, TimeUnit.SECONDS).keepAliveTimeout(5, TimeUnit.SECONDS).disableRetry();
    return (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
  }

  /** Drops the channels that were opened to matching nodes. Their running calls may finish. */
  public void evictIf(Predicate<NodeInfo> outdated) {
    for (var each = entries.values().iterator(); each.hasNext();) {
      Entry entry = each.next();
      if (outdated.test(entry.node())) {
        each.remove();
        entry.channel().shutdown();
      }
    }
  }

  /** Cancels running calls. */
  @Override
  public void close() {
    entries.values().forEach(entry -> entry.channel().shutdownNow());
  }
}
