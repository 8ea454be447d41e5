package io.pika.manager.jobs.task;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import io.pika.core.grpc.ChannelCache;
import io.pika.core.grpc.RpcTransport;
import io.pika.core.grpc.SecretCheck;
import io.pika.core.model.NodeInfo;
import io.pika.core.settings.HostPort;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One authenticated gRPC channel per service address, opened on first use. Callers set their own deadlines. Thread-safe. */
public final class NodeChannels implements AutoCloseable {
  private static final int MAX_MESSAGE_BYTES = 16 << 20;
  private static final Set<Status.Code> RETRYABLE = Set.of(Status.Code.UNAVAILABLE,
      Status.Code.DEADLINE_EXCEEDED, Status.Code.RESOURCE_EXHAUSTED, Status.Code.ABORTED,
      Status.Code.CANCELLED);

  private final String secret;
  private final ChannelCache<HostPort> channels;

  /** The TLS context is null if the cluster has no certificates. */
  public NodeChannels(String secret, @Nullable SslContext tls) {
    this(RpcTransport.TCP, secret, tls);
  }

  public NodeChannels(RpcTransport transport, String secret, @Nullable SslContext tls) {
    this.channels = new ChannelCache<>(transport, tls,
        builder -> builder.maxInboundMessageSize(MAX_MESSAGE_BYTES));
    this.secret = secret;
  }

  /** Throws UNAVAILABLE if the node has been removed or has no service port. */
  public Channel to(StateView state, int nodeId) {
    NodeRecord node = state.node(nodeId);
    if (node == null) {
      throw unavailable("node " + nodeId + " is not in the cluster");
    }
    return to(state.cluster().clusterId(), node.info());
  }

  public Channel to(String clusterId, NodeInfo node) {
    Metadata headers = new Metadata();
    headers.put(SecretCheck.SECRET, SecretCheck.ofNodes(secret, clusterId));
    return ClientInterceptors.intercept(connect(node), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private synchronized Channel connect(NodeInfo node) {
    if (node.profile().servicePort() == 0) {
      throw unavailable("node " + node.id() + " has no service port");
    }
    return channels.get(new HostPort(node.host(), node.profile().servicePort()), node);
  }

  /** An error that makes a task start again. */
  public static StatusRuntimeException unavailable(String message) {
    return Status.UNAVAILABLE.withDescription(message).asRuntimeException();
  }

  /** A connection that breaks during a call can surface as UNKNOWN or INTERNAL, with the I/O error as its cause. */
  public static boolean isRetryable(StatusRuntimeException error) {
    return RETRYABLE.contains(error.getStatus().getCode()) || error.getCause() instanceof IOException;
  }

  /** The error's text for operators. */
  public static String describe(StatusRuntimeException error) {
    Status status = error.getStatus();
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "a node did not answer in time";
    }
    return status.getCause() instanceof IOException cause
        ? "cannot reach a node: " + Objects.requireNonNullElse(cause.getMessage(), "connection closed")
        : Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
  }

  @Override
  public synchronized void close() {
    channels.close();
  }
}
