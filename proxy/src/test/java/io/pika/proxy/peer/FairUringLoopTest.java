package io.pika.proxy.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.uring.IoUring;
import java.net.InetAddress;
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
}
