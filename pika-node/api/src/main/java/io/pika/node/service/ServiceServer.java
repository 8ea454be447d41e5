package io.pika.node.service;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.pika.core.grpc.CertificateCheck;
import io.pika.core.grpc.RpcTransport;
import io.pika.core.grpc.SecretCheck;
import io.pika.core.tls.ClusterTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Listens on service-port. Every gRPC call is authenticated and runs on its own virtual thread. */
public final class ServiceServer implements AutoCloseable {
  /** Services split anything larger. */
  public static final int MAX_MESSAGE_BYTES = 8 << 20;
  /** The first byte of a connection for the {@link StreamService}. */
  public static final byte STREAM_MARKER = (byte) 0xA5;
  /** A fixed flow-control window avoids a measuring ping after each message. */
  static final int WINDOW_BYTES = 4 << 20;
  public static final int MAX_CALLS_PER_CONNECTION = 64;
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

  private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
  private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(
      Runtime.getRuntime().availableProcessors(), new DefaultThreadFactory("service", true),
      NioIoHandler.newFactory());
  private final StreamService streams;
  private final Server server;

  /** Admits only holders of the cluster secret. */
  public ServiceServer(InetSocketAddress address, Credentials credentials, List<BindableService> services)
      throws IOException {
    this(RpcTransport.TCP, address, credentials.tls(), new SecretCheck(credentials.secret()), services,
        StreamService.NONE);
  }

  /** Also admits compute nodes. Closing this server closes the streams. */
  public ServiceServer(InetSocketAddress address, @Nullable ClusterTls tls, ServiceRules rules,
      List<BindableService> services, StreamService streams) throws IOException {
    this(RpcTransport.TCP, address, tls, rules, services, streams);
  }

  /** In one process there are no streams. */
  public ServiceServer(RpcTransport transport, InetSocketAddress address, @Nullable ClusterTls tls,
      ServiceRules rules,
      List<BindableService> services, StreamService streams) throws IOException {
    this(transport, address, tls, rules.interceptor(), services, streams);
  }

  private ServiceServer(RpcTransport transport, InetSocketAddress address, @Nullable ClusterTls tls,
      ServerInterceptor callers,
      List<BindableService> services, StreamService streams) throws IOException {
    this.streams = streams;
    NettyServerBuilder builder = transport.server(address);
    if (!transport.isInProcess()) {
      builder.bossEventLoopGroup(loops).workerEventLoopGroup(loops)
          .channelFactory(() -> new SharedListener(streams, HANDSHAKE_TIMEOUT));
    }
    if (tls != null) {
      builder.sslContext(tls.rpcServer()).intercept(new CertificateCheck(tls));
    }
    services.forEach(builder::addService);
    server = builder.intercept(callers).executor(calls)
        .flowControlWindow(WINDOW_BYTES)
        .maxInboundMessageSize(MAX_MESSAGE_BYTES).maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
        .permitKeepAliveTime(1, TimeUnit.SECONDS).keepAliveTime(1, TimeUnit.MINUTES)
        .handshakeTimeout(HANDSHAKE_TIMEOUT.toSeconds(), TimeUnit.SECONDS).build();
    try {
      server.start();
    } catch (IOException taken) {
      stopThreads();
      throw taken;
    }
  }

  public int port() {
    return server.getPort();
  }

  @Override
  public void close() {
    streams.close();
    try {
      server.shutdownNow().awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    stopThreads();
  }

  private void stopThreads() {
    calls.shutdownNow();
    var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }
}
