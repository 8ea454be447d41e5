package io.pika.node.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.pika.core.tls.ServerIdentity;
import io.pika.node.server.session.Addresses;
import io.pika.node.server.session.Session;
import io.pika.node.server.socket.InputBudget;
import java.io.IOException;
import java.util.Locale;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encrypts connections of clients, in front of {@link ClientConnection}, which does not know of it. */
public final class ClientTls {
  private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

  private final SslContext context;

  /** An IOException says what is wrong with the identity. */
  public ClientTls(ServerIdentity identity) throws IOException {
    context = SslContextBuilder.forServer(identity).sslProvider(SslProvider.JDK)
        .protocols("TLSv1.3", "TLSv1.2")
        .build();
  }

  /** @param budget counts what is held of records that have not come whole */
  void add(Channel channel, InputBudget budget) {
    channel.pipeline().addLast(new CountedHandler(context.newEngine(channel.alloc()), budget));
  }

  /** Confines the session to a tenant if the client asks for the server name {@code <tenant>.<domain>}. */
  static void findTenant(Channel channel, String domain, Session session) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    tls.handshakeFuture().addListener(handshake -> {
      if (handshake.isSuccess() && tls.engine().getSession() instanceof ExtendedSSLSession negotiated) {
        negotiated.getRequestedServerNames().stream().filter(SNIHostName.class::isInstance)
            .map(name -> ((SNIHostName) name).getAsciiName().toLowerCase(Locale.ROOT))
            .filter(
                host -> host.contains(".") && host.substring(host.indexOf('.') + 1).equalsIgnoreCase(domain))
            .findFirst().ifPresent(session::serverName);
      }
    });
  }

  /** Also a connection without TLS. With it, to close would wait for seconds to say goodbye to a client that takes nothing. Any thread. */
  static void closeNow(Channel channel) {
    ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
    (tls == null ? channel : tls).close();
  }

  /** The beginning of a record keeps the whole buffer of its read, for as long as the client likes. */
  private static final class CountedHandler extends SslHandler {
    private final InputBudget budget;
    private long counted;

    CountedHandler(SSLEngine engine, InputBudget budget) {
      super(engine);
      this.budget = budget;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) throws Exception {
      super.channelRead(context, read);
      ByteBuf held = internalBuffer();
      if (!context.isRemoved() && !count(held.isReadable() ? held.capacity() : 0, held.readableBytes())) {
        LOG.warn(
            "disconnecting client {}: an incomplete TLS record holds {} bytes, and maxmemory-clients is"
                + " reached",
            Addresses.text(context.channel().remoteAddress()), counted);
        context.close();
      }
    }

    @Override
    public void handlerRemoved0(ChannelHandlerContext context) throws Exception {
      count(0, 0);
      super.handlerRemoved0(context);
    }

    private boolean count(long bytes, long filled) {
      long before = counted;
      counted = bytes;
      return bytes == before || budget.change(before, bytes, filled);
    }
  }
}
