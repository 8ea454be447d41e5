package io.pika.node.server.drain;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Turns a close into a half-close, and discards input until the peer has closed too. A socket that is closed with unread input sends a reset,
 * which can destroy the last replies on their way, and the client would repeat their commands. A second close takes effect at once.
 */
final class LingeringClose extends ChannelDuplexHandler {
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  private boolean lingering;

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    if (lingering || !(context.channel() instanceof DuplexChannel socket) || !socket.isActive()
        || socket.isInputShutdown()) {
      var _ = context.close(promise);
      return;
    }
    lingering = true;
    var _ = socket.closeFuture().addListener(_ -> promise.trySuccess());
    var _ = socket.shutdownOutput();
    socket.config().setAutoRead(true);
    var _ = context.executor().schedule(() -> closeNow(context), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (lingering) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (lingering && event instanceof ChannelInputShutdownEvent) {
      closeNow(context);
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  private static void closeNow(ChannelHandlerContext context) {
    var _ = context.close();
  }
}
