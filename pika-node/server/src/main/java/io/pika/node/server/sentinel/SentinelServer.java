package io.pika.node.server.sentinel;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.pika.node.server.connection.ClientTls;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.Probes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A gateway's Sentinel ports. Without one, it does nothing. */
public final class SentinelServer implements AutoCloseable, MeterBinder {
  private static final long PROBE_INTERVAL_MS = 250;
  private static final int MAX_CONNECTIONS = 4096;
  private static final int MAX_CONNECTIONS_PER_ADDRESS = 1024;
  private static final int READ_BYTES = 1024;
  private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(8 << 10, 16 << 10);
  private static final int KEEPALIVE_SECONDS = 60;

  private final ServerParts parts;
  private final Gateways gateways;
  /** One for each kind of port that is configured. */
  private final List<SentinelReplies> views;
  private final List<Channel> listeners = new ArrayList<>();
  private final Map<Channel, SentinelConnection> connections = new ConcurrentHashMap<>();
  private final Map<InetAddress, Integer> perAddress = new ConcurrentHashMap<>();
  /** The address of each master at the last round. */
  private final Map<Master, String> announced = new HashMap<>();
  private final LongAdder switches = new LongAdder();
  private volatile boolean closed;

  private record Master(String name, boolean tls) {}

  /** While it is not ready, this gateway sends clients to another one. */
  public SentinelServer(ServerParts parts, BooleanSupplier isReady) {
    this.parts = parts;
    this.gateways = new Gateways(parts, isReady);
    List<String> names = Stream.of(parts.settings().get(NodeSettings.SENTINEL_MASTERS).split(", *"))
        .distinct().toList();
    this.views = Stream.of(false, true)
        .filter(tls -> parts.settings()
            .get(tls ? NodeSettings.SENTINEL_TLS_PORT : NodeSettings.SENTINEL_PORT) != 0)
        .map(tls -> new SentinelReplies(gateways, names, tls)).toList();
  }

  /** Adds the answers to other gateways' probes. */
  public PeerService around(PeerService service) {
    return views.isEmpty() ? service : gateways.around(service);
  }

  /** Listens on an address of {@code sentinel-port}, or with TLS on one of {@code sentinel-tls-port}. */
  public InetSocketAddress listen(InetSocketAddress address, @Nullable ClientTls tls) throws IOException {
    SentinelReplies replies = views.stream().filter(view -> view.tls() == (tls != null)).findFirst()
        .orElseThrow();
    ChannelFuture bound = new ServerBootstrap().group(parts.transport().group())
        .channel(parts.transport().serverSocket())
        .option(ChannelOption.SO_REUSEADDR, true).childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        .childHandler(new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            accept(channel, tls, replies);
          }
        }).bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    listeners.add(bound.channel());
    if (listeners.size() == 1) {
      round();
    }
    return address;
  }

  private void accept(Channel channel, @Nullable ClientTls tls, SentinelReplies replies) {
    InetAddress from = ((InetSocketAddress) channel.remoteAddress()).getAddress();
    int fromThere = perAddress.merge(from, 1, Integer::sum);
    var _ = channel.closeFuture().addListener(_ -> {
      connections.remove(channel);
      perAddress.computeIfPresent(from, (_, count) -> count == 1 ? null : count - 1);
    });
    if (fromThere > MAX_CONNECTIONS_PER_ADDRESS || connections.size() >= MAX_CONNECTIONS) {
      var _ = channel.close();
      return;
    }
    channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_BYTES));
    Probes.set(channel, KEEPALIVE_SECONDS, KEEPALIVE_SECONDS / 3, 3);
    if (tls != null) {
      tls.add(channel, _ -> {});
    }
    SentinelConnection connection = new SentinelConnection(channel, replies);
    connections.put(channel, connection);
    channel.pipeline().addLast(connection);
  }

  private void round() {
    if (closed) {
      return;
    }
    try {
      gateways.probe();
      views.forEach(view -> view.names().forEach(name -> announceIfSwitched(view, name)));
    } finally {
      parts.timer().after(PROBE_INTERVAL_MS, this::round);
    }
  }

  private void announceIfSwitched(SentinelReplies view, String name) {
    String now = view.address(name);
    String before = announced.put(new Master(name, view.tls()), now);
    if (before != null && !before.equals(now)) {
      switches.increment();
      connections.values().forEach(each -> each.announce(view.tls(), name + " " + before + " " + now));
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika.sentinel.connections", connections, Map::size)
        .description("Clients of the Sentinel ports").register(registry);
    FunctionCounter.builder("pika.sentinel.switches", switches, LongAdder::sum)
        .description("Changes of a master's address that Sentinel clients were told").register(registry);
  }

  @Override
  public void close() {
    closed = true;
    for (Channel channel : Stream.concat(listeners.stream(), connections.keySet().stream()).toList()) {
      var _ = channel.close();
    }
  }
}
