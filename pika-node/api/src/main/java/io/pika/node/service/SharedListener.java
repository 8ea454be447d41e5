package io.pika.node.service;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * gRPC's listening socket, shared with a {@link StreamService} so that compute nodes need no further port. The client's first byte
 * decides: gRPC begins with the HTTP/2 preface or a TLS handshake.
 */
final class SharedListener extends NioServerSocketChannel {
  private static final Logger LOG = LoggerFactory.getLogger(SharedListener.class);

  private final StreamService streams;
  private final Duration handshakeTimeout;

  SharedListener(StreamService streams, Duration handshakeTimeout) {
    this.streams = streams;
    this.handshakeTimeout = handshakeTimeout;
  }

  @Override
  protected int doReadMessages(List<Object> accepted) throws IOException {
    SocketChannel channel = javaChannel().accept();
    if (channel != null) {
      Thread.ofVirtual().name("service-handshake").start(() -> dispatch(channel));
    }
    return 0;
  }

  private void dispatch(SocketChannel channel) {
    long deadline = System.nanoTime() + handshakeTimeout.toNanos();
    try {
      channel.socket().setSoTimeout((int) handshakeTimeout.toMillis());
      int first = channel.socket().getInputStream().read();
      if (first < 0 || !isOpen()) {
        throw new EOFException();
      }
      if ((byte) first == ServiceServer.STREAM_MARKER) {
        streams.accept(channel, deadline);
      } else {
        NioSocketChannel child = new NioSocketChannel(this, channel);
        child.pipeline().addLast(new FirstByte((byte) first));
        pipeline().fireChannelRead(child);
      }
    } catch (IOException | RuntimeException error) {
      LOG.debug("a connection to the service port was refused: {}", error.toString());
      closeQuietly(channel);
    }
  }

  private static void closeQuietly(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException error) {
      LOG.debug("closing a connection failed", error);
    }
  }

  /** Gives gRPC the byte that was read before it got the connection. */
  private static final class FirstByte extends ChannelInboundHandlerAdapter {
    private final byte value;

    FirstByte(byte value) {
      this.value = value;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object next) {
      context.fireChannelRead(Unpooled.buffer(1).writeByte(value));
      context.fireChannelRead(next);
      context.pipeline().remove(this);
    }
  }
}
