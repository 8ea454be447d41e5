package io.pika.proxy.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.uring.IoUring;
import java.io.DataInputStream;
import java.io.EOFException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FairUringLoopTest {
  /** Sends back what comes, and takes longer than a turn for it. Each read leaves a task, which sees how many have overtaken it. */
  @ChannelHandler.Sharable
  private static final class SlowEcho extends ChannelInboundHandlerAdapter {
    final CompletableFuture<Integer> overtaken = new CompletableFuture<>();
    private int reads;
    private final int[] overtakers = new int[100];

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      long busyUntil = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1);
      while (System.nanoTime() - busyUntil < 0) {
        Thread.onSpinWait();
      }
      int read = ++reads;
      context.executor().execute(() -> {
        if (read <= overtakers.length) {
          overtakers[read - 1] = reads - read;
        } else {
          // The median: a task during which the thread loses its core gives sockets a long turn.
          Arrays.sort(overtakers);
          overtaken.complete(overtakers[overtakers.length / 2]);
        }
      });
      context.writeAndFlush(message);
    }
  }

  @Test
  void tasksRunThoughSocketsAreNeverQuiet() throws Exception {
    assumeTrue(IoUring.isAvailable(), "the kernel gives this process no io_uring");
    PeerTransport transport = PeerTransport.start(1, "fair");
    try {
      SlowEcho echo = new SlowEcho();
      Channel server = new ServerBootstrap().group(transport.group()).channel(transport.serverSocket())
          .childHandler(echo).bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
      new Bootstrap().group(transport.group()).channel(transport.socket()).handler(echo)
          .connect(server.localAddress()).sync().channel().writeAndFlush(Unpooled.copyInt(1));

      assertThat(echo.overtaken.get(1, TimeUnit.MINUTES)).isLessThanOrEqualTo(2);
    } finally {
      transport.group().shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void withoutMemoryForAReadOnlyThatConnectionEnds() throws Exception {
    PeerTransport transport = PeerTransport.start(1, "full");
    try {
      int port = failingAtRead(transport, new OutOfMemoryError("as the test wants"));
      for (int i = 0; i < 2; i++) {
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
          client.setSoTimeout(60_000);
          client.getOutputStream().write(1);

          assertThatThrownBy(new DataInputStream(client.getInputStream())::readByte)
              .isInstanceOfAny(EOFException.class, SocketException.class);
        }
      }
      assertThat(transport.group().next().isShuttingDown()).isFalse();
    } finally {
      transport.group().shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void anErrorThatEndsALoopIsTold() throws Exception {
    assumeTrue(IoUring.isAvailable(), "the kernel gives this process no io_uring");
    PeerTransport transport = PeerTransport.start(1, "failing");
    CompletableFuture<Throwable> told = new CompletableFuture<>();
    transport.onLoopFailure(told::complete);
    Error error = new InternalError("as the test wants");
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), failingAtRead(transport, error))) {
      client.getOutputStream().write(1);

      assertThat(told.get(1, TimeUnit.MINUTES)).isSameAs(error);
    }
  }

  @Test
  void aConnectionThatIsResetWithUnreadBytesCloses() throws Exception {
    assumeTrue(IoUring.isAvailable(), "the kernel gives this process no io_uring");
    PeerTransport transport = PeerTransport.start(1, "reset");
    CompletableFuture<Channel> accepted = new CompletableFuture<>();
    try {
      Channel server = new ServerBootstrap().group(transport.group()).channel(transport.serverSocket())
          .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
          .childHandler(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
              ((ByteBuf) message).release();
              if (!accepted.isDone()) {
                context.channel().config().setAutoRead(false);
                accepted.complete(context.channel());
              }
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
              context.close();
            }
          }).bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
      try (Socket client = new Socket(InetAddress.getLoopbackAddress(),
          ((InetSocketAddress) server.localAddress()).getPort())) {
        client.setSoLinger(true, 0);
        client.getOutputStream().write(new byte[30_000]);
        accepted.get(1, TimeUnit.MINUTES);
      }

      assertThat(accepted.join().closeFuture().await(20, TimeUnit.SECONDS)).isTrue();
    } finally {
      transport.group().shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
  }

  /** The port of a server that gets this instead of a buffer. */
  private static int failingAtRead(PeerTransport transport, Error error) throws InterruptedException {
    ByteBufAllocator failing = new AbstractByteBufAllocator(true) {
      @Override
      protected ByteBuf newHeapBuffer(int initial, int most) {
        throw error;
      }

      @Override
      protected ByteBuf newDirectBuffer(int initial, int most) {
        throw error;
      }

      @Override
      public boolean isDirectBufferPooled() { return true; }
    };
    Channel server = new ServerBootstrap().group(transport.group()).channel(transport.serverSocket())
        .childOption(ChannelOption.ALLOCATOR, failing).childHandler(new ClosingAtFailure())
        .bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
    return ((InetSocketAddress) server.localAddress()).getPort();
  }

  @ChannelHandler.Sharable
  private static final class ClosingAtFailure extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }
}
