package io.pika.node.service;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.pika.core.grpc.CredentialHeader;
import io.pika.core.model.NodeInfo;
import io.pika.core.tls.ClusterTls;
import io.pika.core.topology.Topology;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One authenticated gRPC channel per node, opened on first use. Callers set their own deadlines. Thread-safe. */
public final class ServiceChannels implements AutoCloseable {
  private record Connection(NodeInfo node, ManagedChannel channel) {}

  private final Topology topology;
  private final CredentialHeader credential;
  private final @Nullable SslContext tls;
  private final Map<Integer, Connection> connections = new HashMap<>();

  public ServiceChannels(Topology topology, Credentials credentials) throws IOException {
    this(topology, credentials::secret, credentials.tls());
  }

  public ServiceChannels(Topology topology, Supplier<String> credential, @Nullable ClusterTls tls)
      throws IOException {
    this.topology = topology;
    this.tls = tls == null ? null : tls.rpcClient(null);
    this.credential = new CredentialHeader(credential);
    topology.listen(change -> closeOutdated());
  }

  /**
   * Returns the shared channel to a node's service port.
   *
   * @throws io.grpc.StatusRuntimeException UNAVAILABLE if the topology has no such node, or it has no service port
   */
  public synchronized Channel to(int nodeId) {
    NodeInfo node = topology.node(nodeId);
    if (node == null || node.profile().servicePort() == 0) {
      throw Status.UNAVAILABLE.withDescription("node " + nodeId + " is not a WAL or storage server")
          .asRuntimeException();
    }
    ManagedChannel channel = connections.computeIfAbsent(nodeId, id -> new Connection(node, open(node)))
        .channel();
    if (channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE) {
      // Callers pace their retries; gRPC's own back-off grows to two minutes.
      channel.resetConnectBackoff();
    }
    return channel;
  }

  private ManagedChannel open(NodeInfo node) {
    NettyChannelBuilder builder = NettyChannelBuilder.forAddress(node.host(), node.profile().servicePort())
        .flowControlWindow(ServiceServer.WINDOW_BYTES).maxInboundMessageSize(ServiceServer.MAX_MESSAGE_BYTES)
        .keepAliveTime(10, TimeUnit.SECONDS).keepAliveTimeout(5, TimeUnit.SECONDS).disableRetry()
        .intercept(credential);
    return (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
  }

  private synchronized void closeOutdated() {
    for (Connection each : List.copyOf(connections.values())) {
      if (!each.node().equals(topology.node(each.node().id()))) {
        connections.remove(each.node().id());
        each.channel().shutdown();
      }
    }
  }

  @Override
  public synchronized void close() {
    connections.values().forEach(each -> each.channel().shutdownNow());
  }
}
