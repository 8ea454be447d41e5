package io.pika.node.service;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.pika.core.grpc.CertificateCheck;
import io.pika.core.grpc.SecretCheck;
import io.pika.core.tls.ClusterTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Listens on service-port. Every call is authenticated and runs on its own virtual thread. */
public final class ServiceServer implements AutoCloseable {
  /** Services split anything larger. */
  public static final int MAX_MESSAGE_BYTES = 8 << 20;
  /** A fixed flow-control window avoids a measuring ping after each message. */
  static final int WINDOW_BYTES = 4 << 20;
  private static final int MAX_CALLS_PER_CONNECTION = 64;

  private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
  private final Server server;

  /** Admits only holders of the cluster secret. */
  public ServiceServer(InetSocketAddress address, Credentials credentials, List<BindableService> services)
      throws IOException {
    this(address, credentials.tls(), new SecretCheck(credentials.secret()), services);
  }

  public ServiceServer(InetSocketAddress address, @Nullable ClusterTls tls, ServerInterceptor callers,
      List<BindableService> services) throws IOException {
    NettyServerBuilder builder = NettyServerBuilder.forAddress(address);
    if (tls != null) {
      builder.sslContext(tls.rpcServer()).intercept(new CertificateCheck(tls));
    }
    services.forEach(builder::addService);
    server = builder.intercept(callers).executor(calls)
        .flowControlWindow(WINDOW_BYTES)
        .maxInboundMessageSize(MAX_MESSAGE_BYTES).maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
        .permitKeepAliveTime(1, TimeUnit.SECONDS).keepAliveTime(1, TimeUnit.MINUTES)
        .handshakeTimeout(10, TimeUnit.SECONDS).build().start();
  }

  public int port() {
    return server.getPort();
  }

  @Override
  public void close() {
    try {
      server.shutdownNow().awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    calls.shutdownNow();
  }
}
