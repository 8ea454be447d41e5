package io.pika.node.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.pika.core.tls.ServerIdentity;
import io.pika.node.server.session.Session;
import java.io.IOException;
import java.util.Locale;
import java.util.function.LongConsumer;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;

/** Encrypts connections of clients, in front of {@link ClientConnection}, which does not know of it. */
public final class ClientTls {
  private final SslContext context;

  /** An IOException says what is wrong with the identity. */
  public ClientTls(ServerIdentity identity) throws IOException {
    context = SslContextBuilder.forServer(identity).sslProvider(SslProvider.JDK)
        .protocols("TLSv1.3", "TLSv1.2")
        .build();
  }

  /** The consumer is told how much is held of records that have not come whole. */
  public void add(Channel channel, LongConsumer heldBytes) {
    channel.pipeline().addLast(new CountedHandler(context.newEngine(channel.alloc()), heldBytes));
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
    private final LongConsumer heldBytes;

    CountedHandler(SSLEngine engine, LongConsumer heldBytes) {
      super(engine);
      this.heldBytes = heldBytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) throws Exception {
      super.channelRead(context, read);
      ByteBuf held = internalBuffer();
      heldBytes.accept(!context.isRemoved() && held.isReadable() ? held.capacity() : 0);
    }
  }
}
