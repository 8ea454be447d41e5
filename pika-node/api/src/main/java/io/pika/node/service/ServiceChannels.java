package io.pika.node.service;

import io.grpc.Channel;
import io.grpc.Status;
import io.pika.core.grpc.ChannelCache;
import io.pika.core.grpc.CredentialHeader;
import io.pika.core.grpc.RpcTransport;
import io.pika.core.model.NodeInfo;
import io.pika.core.tls.ClusterTls;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authenticated gRPC channels to the nodes, opened on first use. Callers set their own deadlines. Thread-safe. */
public final class ServiceChannels implements AutoCloseable {
  private record Key(int node, int connection) {}

  private final RpcTransport transport;
  private final Topology topology;
  private final Supplier<String> credential;
  private final @Nullable ClusterTls clusterTls;
  private final ChannelCache<Key> channels;

  public ServiceChannels(Topology topology, Credentials credentials) throws IOException {
    this(topology, credentials::secret, credentials.tls());
  }

  public ServiceChannels(Topology topology, Supplier<String> credential, @Nullable ClusterTls tls)
      throws IOException {
    this(RpcTransport.TCP, topology, credential, tls);
  }

  public ServiceChannels(RpcTransport transport, Topology topology, Supplier<String> credential,
      @Nullable ClusterTls tls)
      throws IOException {
    this.transport = transport;
    this.topology = topology;
    this.channels = new ChannelCache<>(transport, tls == null ? null : tls.rpcClient(null),
        builder -> builder.flowControlWindow(ServiceServer.WINDOW_BYTES)
            .maxInboundMessageSize(ServiceServer.MAX_MESSAGE_BYTES)
            .intercept(new CredentialHeader(credential)));
    this.credential = credential;
    this.clusterTls = tls;
    topology.listen(this::closeOutdated);
  }

  public boolean isInProcess() { return transport.isInProcess(); }

  /** For connections that do not use gRPC. */
  public Supplier<String> credential() {
    return credential;
  }

  public @Nullable ClusterTls clusterTls() {
    return clusterTls;
  }

  /**
   * Returns the shared channel to a node's service port.
   *
   * @throws io.grpc.StatusRuntimeException UNAVAILABLE if the topology has no such node, or it has no service port
   */
  public Channel to(int nodeId) {
    return to(nodeId, 0);
  }

  /** The same for connection 0. Any other number is a further connection, for calls beyond what one carries. */
  public synchronized Channel to(int nodeId, int connection) {
    NodeInfo node = topology.node(nodeId);
    if (node == null || node.profile().servicePort() == 0) {
      throw Status.UNAVAILABLE.withDescription("node " + nodeId + " is not a WAL or storage server")
          .asRuntimeException();
    }
    return channels.get(new Key(nodeId, connection), node);
  }

  /** A change also names a node that has restarted. Its host name may have a new address, which the old channel does not know. */
  private synchronized void closeOutdated(TopologyChange change) {
    channels.evictIf(node -> !node.equals(topology.node(node.id()))
        || (!change.snapshot() && change.nodes().contains(node)));
  }

  @Override
  public synchronized void close() {
    channels.close();
  }
}
