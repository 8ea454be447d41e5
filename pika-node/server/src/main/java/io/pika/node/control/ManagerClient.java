package io.pika.node.control;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.pika.core.grpc.CredentialHeader;
import io.pika.core.grpc.RestoreSignal;
import io.pika.core.grpc.RpcTransport;
import io.pika.core.rpc.ChangeAttachmentsReply;
import io.pika.core.rpc.ChangeAttachmentsRequest;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.rpc.ComputeReportReply;
import io.pika.core.rpc.CreateDatabaseReply;
import io.pika.core.rpc.CreateDatabaseRequest;
import io.pika.core.rpc.HeartbeatReply;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.KeyServiceGrpc;
import io.pika.core.rpc.NodeDirectoryGrpc;
import io.pika.core.rpc.NodeWord;
import io.pika.core.rpc.OpenViewReply;
import io.pika.core.rpc.OpenViewRequest;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.RegisterReply;
import io.pika.core.rpc.RegisterRequest;
import io.pika.core.rpc.StoredBytesReply;
import io.pika.core.rpc.StoredBytesRequest;
import io.pika.core.rpc.SwapDatabasesReply;
import io.pika.core.rpc.SwapDatabasesRequest;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.rpc.TopologyVersionRequest;
import io.pika.core.rpc.WakeTableReply;
import io.pika.core.rpc.WakeTableRequest;
import io.pika.core.rpc.WatchTopologyRequest;
import io.pika.core.settings.HostPort;
import io.pika.core.time.TimeoutClock;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Calls to the manager: blocking, each with a deadline, the cluster's secret in the metadata. Several managers may
 * be named; one that does not answer is left for the next. Safe for any thread; meant for virtual ones.
 */
public final class ManagerClient implements AutoCloseable {
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);
  /**
   * A stream is opened anew after this time, so that none outlives a manager that forgot it, or a certificate: these are asked for at the
   * beginning only.
   */
  static final Duration STREAM_DEADLINE = Duration.ofMinutes(10);
  private static final int WINDOW_BYTES = 4 << 20;
  private static final int MAX_MESSAGE_BYTES = 64 << 20;

  private final List<HostPort> addresses;
  private final List<ManagedChannel> connections = new ArrayList<>();
  private final List<Channel> channels = new ArrayList<>();
  private final Duration deadline;
  private final AtomicInteger current = new AtomicInteger();
  private final HeartbeatStream heartbeats = new HeartbeatStream();
  private volatile String credential;
  private volatile Consumer<Channel> restoring = _ -> {};
  private volatile ByteString peerKey = ByteString.EMPTY;

  /**
   * @param secret the cluster's, or a compute ticket; printable ASCII
   * @param deadline of each single call
   * @param trust of {@link #trusting}; null: no TLS
   */
  public ManagerClient(List<HostPort> addresses, String secret, Duration deadline,
      @Nullable SslContext trust) {
    this(RpcTransport.TCP, addresses, secret, deadline, trust);
  }

  public ManagerClient(RpcTransport transport, List<HostPort> addresses, String secret, Duration deadline,
      @Nullable SslContext trust) {
    this.addresses = List.copyOf(addresses);
    this.deadline = deadline;
    this.credential = secret;
    for (HostPort address : addresses) {
      ManagedChannel connection = channel(transport, address, trust)
          .keepAliveTime(KEEP_ALIVE.toSeconds(), TimeUnit.SECONDS).keepAliveTimeout(5, TimeUnit.SECONDS)
          .maxInboundMessageSize(MAX_MESSAGE_BYTES).build();
      connections.add(connection);
      channels
          .add(ClientInterceptors.intercept(connection, new CredentialHeader(this::credential)));
    }
  }

  private static NettyChannelBuilder channel(RpcTransport transport, HostPort address,
      @Nullable SslContext trust) {
    // A fixed window: else each answer is followed by a ping that measures how large it should be.
    NettyChannelBuilder channel = transport.channel(address.host(), address.port())
        .flowControlWindow(WINDOW_BYTES);
    return trust == null ? channel.usePlaintext() : channel.sslContext(trust);
  }

  /** For managers that these certificates, PEM, vouch for. */
  public static SslContext trusting(Path certificates) throws IOException {
    try {
      return GrpcSslContexts
          .configure(SslContextBuilder.forClient().trustManager(certificates.toFile()), SslProvider.JDK)
          .build();
    } catch (IllegalArgumentException unusable) {
      throw new IOException(certificates + " contains no PEM certificates", unusable);
    }
  }

  /** Begins to connect to the manager that is asked first, and returns at once. Not needed, only earlier. */
  public void connect() {
    connections.get(current.get()).getState(true);
  }

  /** The listener gets the channel whenever a restore of the metadata answers a call. It must not block. */
  void whenRestoring(Consumer<Channel> listener) {
    restoring = listener;
  }

  RegisterReply register(RegisterRequest request) throws ManagerRefusal, ManagerUnreachable {
    RegisterReply reply = call(channel -> stub(channel).register(request));
    renewCredential(reply.getComputeCredential());
    peerKey = reply.getPeerKey();
    return reply;
  }

  /** Does nothing if the manager sent none. */
  void renewCredential(String issued) {
    if (!issued.isEmpty()) {
      credential = issued;
    }
  }

  String credential() {
    return credential;
  }

  byte[] peerKey() {
    return peerKey.toByteArray();
  }

  /**
   * From one thread only.
   *
   * @param patience one that does not answer by then is left for the next one: the lease goes on running out
   */
  HeartbeatReply heartbeat(HeartbeatRequest request, Duration patience)
      throws ManagerRefusal, ManagerUnreachable {
    return call(channel -> heartbeats.send(channel, request, patience));
  }

  /** While this number stays the same, one manager has heard all heartbeats. For the thread that sends them. */
  public long heartbeatStream() {
    return heartbeats.opened();
  }

  ChangeAttachmentsReply changeAttachments(ChangeAttachmentsRequest request)
      throws ManagerRefusal, ManagerUnreachable {
    return call(channel -> stub(channel).changeAttachments(request));
  }

  WakeTableReply wake(WakeTableRequest request) throws ManagerRefusal, ManagerUnreachable {
    return call(channel -> stub(channel).wakeTable(request));
  }

  OpenViewReply openView(OpenViewRequest request) throws ManagerRefusal, ManagerUnreachable {
    return call(channel -> stub(channel).openView(request));
  }

  SwapDatabasesReply swapDatabases(SwapDatabasesRequest request) throws ManagerRefusal, ManagerUnreachable {
    return call(channel -> stub(channel).swapDatabases(request));
  }

  StoredBytesReply storedBytes(StoredBytesRequest request) throws ManagerRefusal, ManagerUnreachable {
    return call(channel -> stub(channel).getStoredBytes(request));
  }

  CreateDatabaseReply createDatabase(CreateDatabaseRequest request)
      throws ManagerRefusal, ManagerUnreachable {
    return call(channel -> stub(channel).createDatabase(request));
  }

  /**
   * Clients cause this call, so its failure does not make the node leave the manager. Empty if the manager does not answer, and 0 if there
   * is nothing to wait for: the manager is too old to know the call, or none is running.
   */
  OptionalLong topologyVersion(String clusterId) {
    int first = current.get();
    for (int tried = 0; tried < channels.size(); tried++) {
      try {
        return OptionalLong.of(stub(channels.get((first + tried) % channels.size()))
            .getTopologyVersion(TopologyVersionRequest.newBuilder().setClusterId(clusterId).build())
            .getVersion());
      } catch (StatusRuntimeException failure) {
        if (failure.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
          break;
        }
        if (!(failure.getCause() instanceof ConnectException cause)
            || cause instanceof ConnectTimeoutException) {
          return OptionalLong.empty();
        }
      }
    }
    return OptionalLong.of(0);
  }

  ComputeReportReply report(ComputeReport report) throws ManagerRefusal, ManagerUnreachable {
    return call(channel -> stub(channel).reportCompute(report));
  }

  /** The stream of changes. Whoever opened it reads it until it ends, and cancels it when it is no longer wanted. */
  BlockingClientCall<?, TopologyUpdate> watch(WatchTopologyRequest request) {
    return NodeDirectoryGrpc.newBlockingV2Stub(channels.get(current.get()))
        .withDeadlineAfter(STREAM_DEADLINE.toSeconds(), TimeUnit.SECONDS).watchTopology(request);
  }

  <T> T callKeyService(Function<KeyServiceGrpc.KeyServiceBlockingStub, T> request)
      throws ManagerRefusal, ManagerUnreachable {
    return call(channel -> request.apply(KeyServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(deadlineMs(), TimeUnit.MILLISECONDS)));
  }

  /** The line for orders. Whoever opened it cancels it when it is no longer wanted. */
  BlockingClientCall<NodeWord, Order> attend() {
    return NodeDirectoryGrpc.newBlockingV2Stub(channels.get(current.get()))
        .withDeadlineAfter(STREAM_DEADLINE.toSeconds(), TimeUnit.SECONDS).attend();
  }

  /** What comes goes to the next manager of the list, unless another call that failed has seen to that already. */
  private void useManagerAfter(int failed) {
    current.compareAndSet(failed, (failed + 1) % addresses.size());
  }

  HostPort address() {
    return addresses.get(current.get());
  }

  private NodeDirectoryGrpc.NodeDirectoryBlockingStub stub(Channel channel) {
    return NodeDirectoryGrpc.newBlockingStub(channel).withDeadlineAfter(deadlineMs(),
        TimeUnit.MILLISECONDS);
  }

  /** Callers repeat a call that has timed out, which must not add to an overload. */
  private long deadlineMs() {
    long extensionMs = TimeoutClock.system().extensionMs();
    return deadline.toMillis() + (extensionMs >= TimeoutClock.OVERLOAD_MS ? extensionMs / 2 : 0);
  }

  <T> T call(Function<Channel, T> call) throws ManagerRefusal, ManagerUnreachable {
    int used = current.get();
    HostPort address = addresses.get(used);
    try {
      return call.apply(channels.get(used));
    } catch (StatusRuntimeException failure) {
      Status status = failure.getStatus();
      String words = status.getDescription() == null ? status.getCode().name() : status.getDescription();
      if (RestoreSignal.matches(status)) {
        restoring.accept(channels.get(used));
      }
      switch (status.getCode()) {
        case FAILED_PRECONDITION, INVALID_ARGUMENT, PERMISSION_DENIED, NOT_FOUND, ALREADY_EXISTS ->
          throw new ManagerRefusal(
              "the manager at " + address + " refuses this node: " + words);
        case UNAUTHENTICATED -> throw new ManagerRefusal(
            "the manager at " + address
                + " rejected this node's credentials (see cluster-secret-file and cluster-cert-file): "
                + words);
        default -> {
          // Whoever calls has a rhythm of its own; gRPC's would grow to two minutes.
          connections.forEach(ManagedChannel::resetConnectBackoff);
          useManagerAfter(used);
          throw new ManagerUnreachable(
              "no answer from the manager at " + address + ": " + words + encryption(failure), failure);
        }
      }
    }
  }

  /** What gRPC calls "io exception" may be a certificate that is not believed. */
  private static String encryption(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof SSLException) {
        return " (TLS: " + each.getMessage() + ")";
      }
    }
    return "";
  }

  @Override
  public void close() {
    connections.forEach(ManagedChannel::shutdownNow);
  }
}
