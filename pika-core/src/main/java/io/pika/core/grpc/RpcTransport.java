package io.pika.core.grpc;

import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.pika.core.net.NewAddresses;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Carries gRPC calls over TCP, or between the roles of one process without sockets. There a port number is only a name. */
public final class RpcTransport {
  public static final RpcTransport TCP = new RpcTransport(null);

  /** Null for TCP. */
  private final @Nullable EventLoopGroup loops;

  private RpcTransport(@Nullable EventLoopGroup loops) {
    this.loops = loops;
  }

  /** Its thread is a daemon, and ends with the process. */
  public static RpcTransport inProcess() {
    return new RpcTransport(new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("rpc", true),
        LocalIoHandler.newFactory()));
  }

  public static LocalAddress inProcessAddress(int port) {
    return new LocalAddress("port-" + port);
  }

  public boolean isInProcess() { return loops != null; }

  public NettyChannelBuilder channel(String host, int port) {
    return loops == null
        ? NettyChannelBuilder.forAddress(host, port)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) NewAddresses.CONNECT_TIMEOUT.toMillis())
        : NettyChannelBuilder.forAddress(inProcessAddress(port)).overrideAuthority("localhost")
            .eventLoopGroup(loops)
            .channelType(LocalChannel.class, LocalAddress.class).withOption(ChannelOption.SO_KEEPALIVE, null);
  }

  public NettyServerBuilder server(InetSocketAddress address) {
    return loops == null
        ? NettyServerBuilder.forAddress(address)
        : NettyServerBuilder.forAddress(inProcessAddress(address.getPort())).bossEventLoopGroup(loops)
            .workerEventLoopGroup(loops)
            .channelType(LocalServerChannel.class).withChildOption(ChannelOption.SO_KEEPALIVE, null);
  }
}
