package io.pika.manager.rpc;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.pika.core.grpc.CertificateCheck;
import io.pika.core.grpc.RefusalCounters;
import io.pika.core.grpc.RpcTransport;
import io.pika.core.rpc.NodeDirectoryGrpc;
import io.pika.core.time.TimeoutClock;
import io.pika.core.tls.ClusterTls;
import io.pika.core.tls.ServerIdentity;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.Term;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The gRPC server that nodes call; every call but the heartbeats on a virtual thread of its own. */
public final class RpcServer implements AutoCloseable {
  private static final int WINDOW_BYTES = 4 << 20;
  /** The largest message is a table descriptor from a backup. */
  private static final int MAX_MESSAGE_BYTES = 8 << 20;
  private static final int MAX_METADATA_BYTES = 8 << 10;
  private static final int MAX_CALLS_A_CONNECTION = 64;

  private final Server server;
  private final RefusalCounters refusals = new RefusalCounters();
  private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
  /** Virtual threads can all wait for a carrier that computes or is blocked on the disk. Each stream queues one task at most. */
  private final ExecutorService heartbeats = Executors.newFixedThreadPool(2,
      Thread.ofPlatform().daemon().name("heartbeats").factory());

  /**
   * @param identity null: no TLS
   * @param cluster where nodes need a certificate, too; null: they do not
   * @param secret every call carries it; empty: none needed, for loopback only
   * @param heartbeat how often nodes are to report
   * @param silence how long a node may act without having heard from the manager
   */
  public record Options(InetSocketAddress address, @Nullable ServerIdentity identity,
      @Nullable ClusterTls cluster,
      String secret, Duration heartbeat, NodeReports.Silence silence, RpcTransport transport) {
    public Options(InetSocketAddress address, @Nullable ServerIdentity identity, @Nullable ClusterTls cluster,
        String secret,
        Duration heartbeat, NodeReports.Silence silence) {
      this(address, identity, cluster, secret, heartbeat, silence, RpcTransport.TCP);
    }
  }

  /**
   * Listens; an IOException when it cannot.
   *
   * @param rival who leads while this one does not, for messages; may be empty
   */
  public RpcServer(Options options, Supplier<@Nullable Term> terms, Supplier<String> rival)
      throws IOException {
    NodeDirectoryService directory = new NodeDirectoryService(terms, rival,
        new NodeDirectoryService.Beat(options.heartbeat(), options.silence()), options.secret());
    server = builder(options).executor(Runnable::run).callExecutor(this::executorOf)
        .intercept(new ManagerRules(options.secret(), directory::term, refusals).check())
        .addService(directory)
        .addService(new UsageService(terms))
        .addService(new KeyService(directory::term))
        .build().start();
  }

  private Executor executorOf(ServerCall<?, ?> call, Metadata unused) {
    return call.getMethodDescriptor().getFullMethodName()
        .equals(NodeDirectoryGrpc.getHeartbeatMethod().getFullMethodName()) ? heartbeats : calls;
  }

  static NettyServerBuilder builder(Options options) throws IOException {
    NettyServerBuilder builder = options.transport().server(options.address());
    ClusterTls cluster = options.cluster();
    if (cluster != null) {
      builder.sslContext(cluster.rpcServer()).intercept(new CertificateCheck(cluster));
    } else if (options.identity() != null && !options.transport().isInProcess()) {
      builder.sslContext(
          GrpcSslContexts.configure(SslContextBuilder.forServer(options.identity()), SslProvider.JDK)
              .build());
    }
    // A fixed window: else each request is followed by a ping that measures how large it should be.
    return builder.flowControlWindow(WINDOW_BYTES)
        .maxInboundMessageSize(MAX_MESSAGE_BYTES).maxInboundMetadataSize(MAX_METADATA_BYTES)
        .maxConcurrentCallsPerConnection(MAX_CALLS_A_CONNECTION).permitKeepAliveTime(1, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true).keepAliveTime(10, TimeUnit.SECONDS)
        // A closed connection would make a starved node look dead.
        .keepAliveTimeout(TimeoutClock.MAX_EXTENSION.toSeconds(), TimeUnit.SECONDS)
        .handshakeTimeout(10, TimeUnit.SECONDS);
  }

  public MeterBinder metrics() {
    return refusals;
  }

  public int port() {
    return server.getPort();
  }

  @Override
  public void close() {
    server.shutdownNow();
    try {
      server.awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException impatient) {
      Thread.currentThread().interrupt();
    }
    calls.shutdownNow();
    heartbeats.shutdownNow();
  }
}
