package io.pika.node.server.socket;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.pika.core.net.Cidr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the header of the PROXY protocol, version 1 or 2, with which a load balancer names its client. Only listed addresses are believed,
 * and they must send it: a connection that could choose would let the balancer's clients choose their address.
 */
public final class ProxyProtocol implements MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyProtocol.class);
  private static final AttributeKey<InetSocketAddress> CLIENT = AttributeKey.valueOf("pika.proxied.client");
  private static final long HEADER_TIMEOUT_SECONDS = 5;
  private static final int MAX_EXTENSION_BYTES = 4096;

  private final List<Cidr> balancers;
  private final LongAdder accepted = new LongAdder();
  private final LongAdder refused = new LongAdder();

  public ProxyProtocol(List<Cidr> balancers) {
    this.balancers = List.copyOf(balancers);
  }

  /** The address that the balancer named, or else that of the socket. */
  public static @Nullable SocketAddress clientAddress(Channel channel) {
    return isProxied(channel) ? channel.attr(CLIENT).get() : channel.remoteAddress();
  }

  public static boolean isProxied(Channel channel) {
    return channel.hasAttr(CLIENT);
  }

  /** Calls {@code serve} once the client's address is known. It adds the remaining handlers. */
  public void accept(Channel channel, Runnable serve) {
    if (channel.remoteAddress() instanceof InetSocketAddress peer
        && balancers.stream().anyMatch(network -> network.contains(peer.getAddress()))) {
      channel.pipeline().addLast(new HAProxyMessageDecoder(MAX_EXTENSION_BYTES),
          new Header(channel, peer, serve));
    } else {
      serve.run();
    }
  }

  /** Holds back the activation of the channel until the header has come. */
  private final class Header extends SimpleChannelInboundHandler<HAProxyMessage> {
    private final InetSocketAddress balancer;
    private final Runnable serve;
    private final Future<?> timeout;

    Header(Channel channel, InetSocketAddress balancer, Runnable serve) {
      this.balancer = balancer;
      this.serve = serve;
      this.timeout = channel.eventLoop().schedule(() -> refuse(channel, "it sent none in time"),
          HEADER_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.read();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HAProxyMessage header) {
      timeout.cancel(false);
      // A balancer's own health check names no client.
      InetAddress source = header.sourceAddress() == null
          ? null
          : NetUtil.createInetAddressFromIpAddressString(header.sourceAddress());
      context.channel().attr(CLIENT)
          .set(source == null ? balancer : new InetSocketAddress(source, header.sourcePort()));
      accepted.increment();
      serve.run();
      context.fireChannelActive();
      context.pipeline().remove(this);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        var _ = context.close();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      timeout.cancel(false);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      refuse(context.channel(), "it is malformed");
    }

    private void refuse(Channel channel, String why) {
      refused.increment();
      LOG.debug("closing a connection from {}, which must begin with a PROXY protocol header: {}", balancer,
          why);
      var _ = channel.close();
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika.proxy.protocol.accepted", accepted, LongAdder::doubleValue)
        .description("Connections whose client a load balancer named").register(registry);
    FunctionCounter.builder("pika.proxy.protocol.refused", refused, LongAdder::doubleValue)
        .description(
            "Connections from proxy-protocol-from that were closed for a missing or malformed header")
        .register(registry);
  }
}
