package io.pika.node.gateway.region;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.pika.core.grpc.Signer;
import io.pika.core.model.Regions;
import io.pika.core.settings.HostPort;
import io.pika.core.settings.Settings;
import io.pika.core.topology.Topology;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.peer.PeerTransport;
import io.pika.proxy.peer.Probes;
import io.pika.proxy.protocol.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and accepts relays. A client has at most one, so {@code maxclients} bounds them. Thread-safe. */
public final class Relays implements MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(Relays.class);
  /** The home gateway's password queue may hold a login for a minute. */
  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(65);
  private static final int MAX_GATEWAYS_TRIED = 3;
  private static final int KEEPALIVE_SECONDS = 10;

  private final Topology topology;
  private final PeerTransport transport;
  private final Settings settings;
  private final RelayCredentials credentials;
  /** Gateways that failed recently. They are tried last, and logged once. */
  private final Cache<HostPort, Boolean> failing = Caffeine.newBuilder()
      .expireAfterWrite(Duration.ofSeconds(30)).build();
  private final LongAdder open = new LongAdder();
  private final LongAdder accepted = new LongAdder();
  private final LongAdder failures = new LongAdder();

  /** The result of a login at the home region. */
  public sealed interface Outcome {
    /** The channel is on the client's event loop, ready for {@link Splice#join}. */
    record LoggedIn(SocketChannel home) implements Outcome {}

    record Failed(Reply.Err error) implements Outcome {}
  }

  public Relays(Topology topology, PeerTransport transport, Settings settings) {
    this.topology = topology;
    this.transport = transport;
    this.settings = settings;
    try {
      this.credentials = RelayCredentials.read(settings);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Regions regions() {
    return topology.config().regions();
  }

  /** Lets a new connection prove that it is a relay. Call it before the client's handlers are added. */
  public void accept(Channel channel, Consumer<RelayedClient> relayed) {
    Signer signer = credentials.signer();
    if (signer != null) {
      channel.pipeline()
          .addLast(new RelayAcceptor(signer, regions().local(), relayed.andThen(_ -> accepted.increment())));
    }
  }

  /** Blocks. The new channel closes with the client's until it is spliced. */
  public Outcome logIn(Channel entry, String region, RelayedClient client, String user, byte[] password) {
    Signer signer = credentials.signer();
    Regions.Remote remote = regions().remotes().get(region);
    if (signer == null || remote == null) {
      return unreachable(region,
          signer == null ? "this gateway has no region-secret-file" : "it was removed");
    }
    String cause = "no gateway answers";
    Duration timeout = settings.get(NodeSettings.REQUEST_TIMEOUT);
    for (HostPort gateway : candidates(remote, client)) {
      SocketChannel channel = new ReflectiveChannelFactory<>(transport.socket()).newChannel();
      ChannelFutureListener abandon = _ -> Splice.close(channel);
      try {
        HomeConnection.await(entry.eventLoop().register(channel), timeout);
        entry.closeFuture().addListener(abandon);
        HomeConnection home = connect(channel, gateway, remote.tls(), timeout);
        home.introduce(signer, region, client, timeout);
        return conclude(channel, home.logIn(user, password, LOGIN_TIMEOUT));
      } catch (IOException failure) {
        entry.eventLoop().execute(() -> Splice.close(channel));
        cause = failure instanceof HomeConnection.Refusal ? String.valueOf(failure.getMessage()) : cause;
        if (entry.isOpen() && failing.asMap().putIfAbsent(gateway, true) == null) {
          LOG.warn("cannot relay to gateway {} of region {}: {}", gateway, region, failure.getMessage());
        }
      } finally {
        entry.closeFuture().removeListener(abandon);
      }
    }
    return unreachable(region, cause);
  }

  private List<HostPort> candidates(Regions.Remote remote, RelayedClient client) {
    List<HostPort> gateways = new ArrayList<>(remote.gateways());
    Collections.shuffle(gateways, new SplittableRandom(client.address().hashCode()));
    Set<HostPort> failed = Set.copyOf(failing.asMap().keySet());
    return gateways.stream().sorted(Comparator.comparing(failed::contains)).limit(MAX_GATEWAYS_TRIED)
        .toList();
  }

  private HomeConnection connect(SocketChannel channel, HostPort gateway, boolean tls, Duration timeout)
      throws IOException {
    if (tls) {
      channel.pipeline().addLast(new SslHandler(credentials.tlsFor(gateway)));
    }
    HomeConnection home = new HomeConnection(channel);
    channel.pipeline().addLast(home);
    HomeConnection.await(
        channel.connect(new InetSocketAddress(InetAddress.getByName(gateway.host()), gateway.port())),
        timeout);
    channel.eventLoop().execute(() -> {
      if (channel.isActive()) {
        Probes.set(channel, KEEPALIVE_SECONDS, KEEPALIVE_SECONDS, 3);
      }
    });
    return home;
  }

  private Outcome conclude(SocketChannel channel, String reply) {
    if (!reply.equals("+OK")) {
      Splice.close(channel);
      return new Outcome.Failed(Reply.error(reply.replaceFirst("^-", "")));
    }
    open.increment();
    channel.closeFuture().addListener(_ -> open.decrement());
    return new Outcome.LoggedIn(channel);
  }

  /** Also counts the failure. */
  public Outcome.Failed unreachable(String region, String cause) {
    failures.increment();
    return new Outcome.Failed(Reply.error("CLUSTERDOWN region '" + region + "' is unreachable: " + cause));
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika.region.relays", open, LongAdder::doubleValue)
        .description("Client connections that are relayed to another region").register(registry);
    FunctionCounter.builder("pika.region.relays.accepted", accepted, LongAdder::doubleValue)
        .description("Relays accepted from other regions").register(registry);
    FunctionCounter.builder("pika.region.relay.failures", failures, LongAdder::doubleValue)
        .description("Logins that could not reach their home region").register(registry);
  }
}
