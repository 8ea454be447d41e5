package io.pika.node.server.connection;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.util.internal.PlatformDependent;
import io.pika.node.gateway.region.Splice;
import io.pika.node.gateway.region.Translator;
import io.pika.node.server.session.Addresses;
import io.pika.node.server.socket.ProxyProtocol;
import io.pika.node.server.socket.ReadBuffers;
import io.pika.node.server.stats.TrafficMeter;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.Probes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening sockets for clients. Stopping is in order: no new clients, what is under way is answered, then all close. */
public final class ClientServer {
  private static final Logger LOG = LoggerFactory.getLogger(ClientServer.class);
  /** Bytes of replies in a socket's queue at which the connection is not read any more, and is read again. */
  private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 << 10, 1 << 20);
  private static final long SWEEP_MS = 1_000;
  /** A check visits every connection, so with many of them one check serves several changes of the topology. */
  private static final int CONNECTIONS_PER_DELAY_MS = 100;
  private static final String THROTTLED = "ERR too many new connections from your address; try again in a second";

  private final EventLoopGroup loops;
  private final ServerContext context;
  private final String tenantDomain;
  private final ProxyProtocol balancers;
  private final ReadBuffers reads = new ReadBuffers(PlatformDependent.maxDirectMemory() / 16);
  private final List<Channel> listeners = new ArrayList<>();
  private final AtomicBoolean isCheckScheduled = new AtomicBoolean();
  private volatile boolean stopped;

  public ClientServer(EventLoopGroup loops, ServerContext context, String tenantDomain,
      ProxyProtocol balancers) {
    this.balancers = balancers;
    this.loops = loops;
    this.context = context;
    this.tenantDomain = tenantDomain;
  }

  /**
   * @param channelType fits the event loops
   * @param tls null: none
   * @param keepAliveSeconds asked for each connection; 0: no probes
   * @throws IOException the address cannot be listened on
   */
  public InetSocketAddress listen(InetSocketAddress address, @Nullable ClientTls tls, Protocol protocol,
      Class<? extends ServerSocketChannel> channelType, int backlog,
      IntSupplier keepAliveSeconds, Function<Channel, ClientConnection> connections) throws IOException {
    ServerBootstrap bootstrap = new ServerBootstrap().group(loops).channel(channelType)
        .option(ChannelOption.SO_BACKLOG, backlog).option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        .childHandler(new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            balancers.accept(channel, () -> serve(channel, tls, protocol, keepAliveSeconds, connections));
          }
        });
    ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    listeners.add(bound.channel());
    return (InetSocketAddress) bound.channel().localAddress();
  }

  private void serve(Channel channel, @Nullable ClientTls tls, Protocol protocol,
      IntSupplier keepAliveSeconds,
      Function<Channel, ClientConnection> connections) {
    if (!context.connections().guard().accepts(Addresses.source(ProxyProtocol.clientAddress(channel)))) {
      // Without a reply over TLS: the handshake is the cost that the limit saves.
      channel
          .writeAndFlush(
              Unpooled.copiedBuffer(tls == null ? protocol.refusal(THROTTLED) : "",
                  StandardCharsets.US_ASCII))
          .addListener(ChannelFutureListener.CLOSE);
      return;
    }
    keepAlive(channel, keepAliveSeconds.getAsInt());
    reads.serve(channel);
    ClientConnection client = connections.apply(channel);
    if (ProxyProtocol.clientAddress(channel) instanceof InetSocketAddress address) {
      client.session().address(address);
    }
    if (tls != null) {
      tls.add(channel, client.memory()::holdsTls);
      ClientTls.findTenant(channel, tenantDomain, client.session());
    }
    protocol.addHandlers(client);
    channel.pipeline().addLast(new TrafficMeter(context.statistics(), client.session()::table), client);
  }

  /** As anetKeepAlive of Redis: the first probe after the time, then a third of it between probes. */
  private static void keepAlive(Channel channel, int seconds) {
    if (seconds > 0) {
      Probes.set(channel, seconds, Math.max(1, seconds / 3), 3);
    }
  }

  /**
   * Looks after idle and slow clients once a second, until the stop. Not on an event loop: one that has anything to do later sets a timer of the
   * kernel's whenever it sleeps, which is a twentieth of what a request costs.
   *
   * @param also done then; must not block
   */
  public void keepSweeping(PeerTimer timer, Runnable also) {
    timer.after(SWEEP_MS, () -> {
      if (!stopped) {
        keepSweeping(timer, also);
        sweep();
        also.run();
      }
    });
  }

  /** Moves sessions after a restore or swap, and disconnects the subscribers that may no longer use their table. */
  public void checkSubscribers() {
    long delayMs = context.connections().all().size() / CONNECTIONS_PER_DELAY_MS;
    if (delayMs == 0) {
      checkAllSessions();
    } else if (isCheckScheduled.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS).execute(() -> {
        isCheckScheduled.set(false);
        checkAllSessions();
      });
    }
  }

  private void checkAllSessions() {
    context.connections().all().stream()
        .filter(each -> each.session().listens() || context.dispatcher().switches().isDue(each.session()))
        .forEach(each -> each.channel().eventLoop().execute(() -> {
          each.followTable();
          if (each.session().listens() && !context.dispatcher().admits(each.session())
              && !each.followTable()) {
            LOG.info("disconnecting subscriber {}: it no longer has access to its table", each.address());
            each.cut();
          }
        }));
  }

  /** A subscriber is silent by nature. */
  private void sweep() {
    long idleNanos = TimeUnit.SECONDS.toNanos(context.limits().idleSeconds());
    long now = context.nanoTime().getAsLong();
    for (ClientConnection each : context.connections().all()) {
      Translator translator = each.channel().pipeline().get(Translator.class);
      if (translator != null) {
        translator.checkDeadline();
      }
      boolean listens = each.session().isSubscriber() || each.session().isMonitor() || each.isWaiting();
      if (idleNanos > 0 && !listens && now - each.lastActiveNanos() > idleNanos
          && !Splice.isJoined(each.channel())) {
        each.cut();
      } else if (each.outputBytes() > 0 || each.memory().isCharged()) {
        each.channel().eventLoop().execute(() -> {
          each.memory().tick(now);
          each.outputWatch().check();
        });
      }
    }
  }

  public void stopListening() throws InterruptedException {
    for (Channel listener : listeners) {
      listener.close().await(1, TimeUnit.SECONDS);
    }
    listeners.clear();
  }

  /** Returns when no client is connected, or after the time; then the rest is cut. */
  public void stop(Duration patience) throws InterruptedException {
    stopped = true;
    stopListening();
    for (ClientConnection each : context.connections().all()) {
      Translator translator = each.channel().pipeline().get(Translator.class);
      if (translator != null) {
        translator.drain();
      } else if (Splice.isJoined(each.channel())) {
        each.cut();
      } else {
        each.finishIf(_ -> true);
      }
    }
    long end = context.nanoTime().getAsLong() + patience.toNanos();
    while (context.connections().size() > 0 && end - context.nanoTime().getAsLong() > 0) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    context.connections().all().forEach(ClientConnection::cut);
  }

  /** What the clients of a port speak. */
  public interface Protocol {
    /** Adds the handlers between TLS and the connection, which reads and writes RESP. */
    void addHandlers(ClientConnection client);

    /** What a client is sent before it is turned away. */
    String refusal(String error);
  }
}
