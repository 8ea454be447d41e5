package io.pika.node.gateway.region;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Copies one channel's bytes to another on the same event loop. It stops reading while the other cannot take more. */
public final class Splice extends ChannelInboundHandlerAdapter {
  private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(16 << 10, 64 << 10);
  /** How long the last bytes may take once the other side has closed. */
  private static final long LINGER_SECONDS = 30;

  private final SocketChannel peer;

  private Splice(SocketChannel peer) {
    this.peer = peer;
  }

  /** From now on, the client's other handlers get only its close. Sends {@code unread} first. */
  public static void join(SocketChannel client, SocketChannel home, ByteBuf unread) {
    if (!client.isActive() || !home.isActive()) {
      unread.release();
      close(client);
      close(home);
      return;
    }
    Splice toHome = new Splice(home);
    ChannelHandlerContext decoder = client.pipeline().context(Translator.class);
    decoder = decoder == null ? client.pipeline().context(SslHandler.class) : decoder;
    if (decoder == null) {
      client.pipeline().addFirst(toHome);
    } else {
      client.pipeline().addAfter(decoder.name(), null, toHome);
    }
    home.pipeline().replace(HomeConnection.class, "splice", new Splice(client));
    home.config().setWriteBufferWaterMark(WATER_MARK);
    client.config().setWriteBufferWaterMark(WATER_MARK);
    home.writeAndFlush(unread).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    client.config().setAutoRead(home.isWritable());
    home.config().setAutoRead(client.isWritable());
    if (client.isInputShutdown()) {
      toHome.endOutput();
    }
  }

  public static boolean isJoined(Channel client) {
    return client.pipeline().get(Splice.class) != null;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Nothing is left to do if a close fails.
  static void close(Channel channel) {
    channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    peer.write(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    peer.flush();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    peer.config().setAutoRead(context.channel().isWritable());
  }

  /** A client that closes its output still gets its replies. */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      endOutput();
    }
  }

  private void endOutput() {
    peer.writeAndFlush(Unpooled.EMPTY_BUFFER)
        .addListener(_ -> peer.shutdownOutput().addListener(ChannelFutureListener.CLOSE_ON_FAILURE));
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (peer.isActive()) {
      Future<?> deadline = peer.eventLoop().schedule(() -> close(peer), LINGER_SECONDS, TimeUnit.SECONDS);
      peer.closeFuture().addListener(_ -> deadline.cancel(false));
      peer.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    close(context.channel());
  }
}
