package io.pika.proxy.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.pika.core.grpc.RpcTransport;
import io.pika.core.model.NodeInfo;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Event loops, the kinds of channel that go with them and where buffers come from. Who made the group shuts it down; a node may share
 * one group between its clients and its peers.
 *
 * @param tls between peers; null: none
 * @param inProcess the loops of peers that are all in this process, and use no sockets; null: they use TCP
 */
public record PeerTransport(EventLoopGroup group, Class<? extends SocketChannel> socket,
    Class<? extends ServerSocketChannel> serverSocket, ByteBufAllocator allocator, @Nullable PeerTls tls,
    @Nullable EventLoopGroup inProcess) {
  public PeerTransport(EventLoopGroup group, Class<? extends SocketChannel> socket,
      Class<? extends ServerSocketChannel> serverSocket, ByteBufAllocator allocator, @Nullable PeerTls tls) {
    this(group, socket, serverSocket, allocator, tls, null);
  }

  /** Without TLS. */
  public PeerTransport(EventLoopGroup group, Class<? extends SocketChannel> socket,
      Class<? extends ServerSocketChannel> serverSocket, ByteBufAllocator allocator) {
    this(group, socket, serverSocket, allocator, null);
  }

  public PeerTransport with(@Nullable PeerTls chosen) {
    return new PeerTransport(group, socket, serverSocket, allocator, chosen, inProcess);
  }

  public PeerTransport withinProcess(@Nullable EventLoopGroup loops) {
    return new PeerTransport(group, socket, serverSocket, allocator, tls, loops);
  }

  /** Loops for {@link #withinProcess}. Their threads are daemons. */
  public static EventLoopGroup startInProcess(int threads, String threadName) {
    return CallerRunsLoop.group(threads, new DefaultThreadFactory(threadName, true), System::nanoTime);
  }

  /** Where the connections of requests run. */
  EventLoopGroup peerLoops() {
    return inProcess == null ? group : inProcess;
  }

  Bootstrap client(EventLoop loop) {
    Bootstrap bootstrap = new Bootstrap().group(loop);
    return inProcess == null
        ? bootstrap.channel(socket).option(ChannelOption.TCP_NODELAY, true)
        : bootstrap.channel(LocalChannel.class);
  }

  ServerBootstrap server() {
    ServerBootstrap bootstrap = new ServerBootstrap().group(peerLoops());
    return inProcess == null
        ? bootstrap.channel(serverSocket).option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, 1024)
            .childOption(ChannelOption.TCP_NODELAY, true)
        : bootstrap.channel(LocalServerChannel.class);
  }

  SocketAddress locate(InetSocketAddress address) {
    return inProcess == null ? address : RpcTransport.inProcessAddress(address.getPort());
  }

  /** @param told on any thread, when an error has ended one of the loops: its connections are not served any more */
  public void onLoopFailure(Consumer<Throwable> told) {
    group.forEach(loop -> loop.terminationFuture().addListener(ended -> {
      if (!ended.isSuccess()) {
        told.accept(ended.cause());
      }
    }));
  }

  /** Goes first in a pipeline of a connection that a peer has opened. */
  void accept(Channel channel) {
    if (tls != null) {
      channel.pipeline().addLast(tls.server().newHandler(allocator));
    }
  }

  /** Goes first in a pipeline of a connection to a peer. */
  void connect(Channel channel, NodeInfo node) {
    if (tls != null) {
      channel.pipeline().addLast(tls.client().newHandler(allocator, node.host(), node.peerPort()));
    }
  }

  /** With io_uring where the kernel lets this process have it. */
  public static PeerTransport start(int threads, String threadName) {
    return start(threads, threadName, true);
  }

  /** @param ioUring whether it may be io_uring; otherwise it is epoll where there is one */
  public static PeerTransport start(int threads, String threadName, boolean ioUring) {
    DefaultThreadFactory factory = new DefaultThreadFactory(threadName, true);
    if (ioUring && IoUring.isAvailable()) {
      return new PeerTransport(
          FairUringLoop.group(threads, factory),
          IoUringSocketChannel.class, IoUringServerSocketChannel.class, ByteBufAllocator.DEFAULT);
    }
    if (!Epoll.isAvailable() && "Linux".equals(System.getProperty("os.name"))) {
      LoggerFactory.getLogger(PeerTransport.class).warn(
          "using the slower NIO transport, because epoll is unavailable on {}: {}",
          System.getProperty("os.arch"), String.valueOf(Epoll.unavailabilityCause()));
    }
    return Epoll.isAvailable()
        ? new PeerTransport(
            SleepingLoop.group(threads, factory, StayingEpollHandler.factory(), SleepingLoop::new),
            EpollSocketChannel.class, EpollServerSocketChannel.class, ByteBufAllocator.DEFAULT)
        : new PeerTransport(
            SleepingLoop.group(threads, factory, NioIoHandler.newFactory(), SleepingLoop::new),
            NioSocketChannel.class, NioServerSocketChannel.class, ByteBufAllocator.DEFAULT);
  }
}
