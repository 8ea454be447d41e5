package io.pika.node.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.PasswordHash;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.settings.Settings;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.control.ManagerDatabases;
import io.pika.node.control.barrier.TopologyBarrier;
import io.pika.node.control.lease.EpochFences;
import io.pika.node.control.lease.Lease;
import io.pika.node.control.lease.PeerLeaseGrants;
import io.pika.node.control.lease.TopologyLeadership;
import io.pika.node.engine.Engine;
import io.pika.node.engine.executor.DiskReaders;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.executor.Workers;
import io.pika.node.engine.spi.Followers;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogOptions;
import io.pika.node.server.local.ForwardedBatches;
import io.pika.node.server.spi.ColocatedCompute;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.settings.NodeSettings;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreOptions;
import io.pika.proxy.activation.Waker;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.PeerTransport;
import io.pika.proxy.peer.SystemTimer;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.StreakFrame;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A node in this process with a topology that the test makes: node 1 is real, and node 2 is a peer that leaves streaks undone
 * and answers every forwarded command with {@code "from node 2"}, after a while.
 */
public final class ServedNode implements AutoCloseable {
  public static final int SHOP = 5;
  public static final String SHOP_PASSWORD = "shop-secret";
  public static final String FROM_PEER = "from node 2";
  private static final SecureRandom RANDOM = new SecureRandom();
  /** A password is checked in a millisecond, not in a quarter of a second. */
  private static final int CHEAP = 1_000;
  private static final String SHOP_HASH = hash(SHOP_PASSWORD);

  final Topology topology = new Topology();
  final Settings settings;
  final ColocatedCompute colocated = new ColocatedCompute();
  /** Of a neighbour. */
  final AtomicInteger peerRequests = new AtomicInteger();
  public final NodeServer server;
  public volatile long peerDelayMs = 20;
  /** Added to the server's monotonic clock. */
  public volatile long skippedNanos;
  volatile ManagerDatabases databases = ManagerDatabases.NONE;
  volatile TopologyBarrier barrier = TopologyBarrier.NONE;
  private final Store store;
  private final SlotExecutor executor;
  private final DiskReaders readers = new DiskReaders();
  private final SystemTimer timer = new SystemTimer();
  private final MultiThreadIoEventLoopGroup loops = new MultiThreadIoEventLoopGroup(2,
      NioIoHandler.newFactory());
  private final InetSocketAddress address;
  private final List<RespConnection> connections = new ArrayList<>();
  final LocalAttachments attachments = new LocalAttachments(() -> List.of(topology));

  public ServedNode(Path directory, FsyncMode fsync, String... assignments) throws IOException {
    this(directory, fsync, 1, null, Followers.NOT_ASKED, assignments);
  }

  static ServedNode withFollowers(Path directory, Followers followers) throws IOException {
    return new ServedNode(directory, FsyncMode.NO, 1, null, followers);
  }

  /** A node 2 that forwards what node 1 leads to it, by the shortest way. */
  public static ServedNode neighbour(Path directory, ServedNode leader) throws IOException {
    return new ServedNode(directory, FsyncMode.NO, 2, new Direct(leader, leader.loops.next()),
        Followers.NOT_ASKED);
  }

  private ServedNode(Path directory, FsyncMode fsync, int self, @Nullable Upstream upstream,
      Followers followers, String... assignments) throws IOException {
    settings = Settings.of(NodeSettings.SPEC, assignments);
    store = Store.open(directory, StoreOptions.DEFAULT.withLog(new LogOptions(fsync, 8 << 20, false)),
        Clock.systemUTC());
    put(table(0, "default", 16, ""), shop(SHOP_HASH, false, TableState.READY));
    TopologyLeadership leadership = new TopologyLeadership(topology, new Lease(System::nanoTime),
        new EpochFences(),
        self);
    PeerTransport transport = new PeerTransport(loops, NioSocketChannel.class, NioServerSocketChannel.class,
        ByteBufAllocator.DEFAULT);
    executor = new SlotExecutor(store, leadership, followers, new Workers("long-commands", 2, 256),
        readers);
    server = new NodeServer(new ServerParts(self, settings, topology, leadership, Engine.of(executor),
        transport, upstream == null ? new SlowPeer() : counted(upstream), timer,
        Clock.systemUTC(),
        () -> System.nanoTime() + skippedNanos,
        RANDOM, attachments, Waker.NONE, Duration.ofSeconds(30),
        (tenant, number) -> databases.create(tenant, number), timeout -> barrier.await(timeout),
        colocated));
    address = server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    server.start();
  }

  private Upstream counted(Upstream upstream) {
    return (node, request, callback) -> {
      peerRequests.incrementAndGet();
      upstream.send(node, request, callback);
    };
  }

  /** All slots led here. */
  public static Table table(int id, String name, int slots, String passwordHash) {
    return new Table(id, name, slots, TableState.READY, false, passwordHash,
        List.of(new SlotRange(0, slots - 1, 1, 1, List.of(1))));
  }

  public static Table shop(String hash, boolean blocked, TableState state) {
    return new Table(SHOP, "shop", 16, state, blocked, hash, List.of(new SlotRange(0, 15, 1, 1, List.of(1))));
  }

  public static Table shop(boolean blocked, TableState state) {
    return shop(SHOP_HASH, blocked, state);
  }

  public static String hash(String password) {
    return PasswordHash.hash(password, RANDOM, CHEAP);
  }

  public void put(Table... tables) {
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(new NodeInfo(1, "127.0.0.1", 1, 2, 3, ""),
            new NodeInfo(2, "127.0.0.1", 4, 5, 6, "")), List.of(tables), List.of(), List.of()));
  }

  /** Raises the feature level from 1, where the node starts, to the highest. */
  ServedNode finalized() {
    topology.apply(finalization(topology));
    return this;
  }

  ServedNode atLevel(int featureLevel) {
    topology.apply(finalization(topology, featureLevel));
    return this;
  }

  static TopologyChange finalization(Topology topology) {
    return finalization(topology, FeatureLevel.MAX);
  }

  private static TopologyChange finalization(Topology topology, int featureLevel) {
    return new TopologyChange(topology.version() + 1, 0, false, List.of(), List.of(), List.of(), List.of(),
        List.of(), new ClusterConfig(featureLevel, List.of()));
  }

  public void drop(int table) {
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(), List.of(), List.of(), List.of(table)));
  }

  /** All that was written goes to RocksDB's files. */
  public void flush() {
    store.flush();
  }

  public long logEnd() {
    return store.log().stats().endPosition();
  }

  SlotExecutor executor() {
    return executor;
  }

  /** Requests that wait in slots that this node leads. */
  public int waiting() {
    return executor.waiting();
  }

  public int port() {
    return address.getPort();
  }

  /** Opens a port of the HTTP API. */
  public int listenForHttp() throws IOException {
    return listenForHttp(() -> true);
  }

  public int listenForHttp(BooleanSupplier isReady) throws IOException {
    return server.listenForHttp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, isReady)
        .getPort();
  }

  public RespConnection connect() throws IOException {
    RespConnection connection = RespConnection.open("127.0.0.1", address.getPort(), Duration.ofSeconds(20));
    connections.add(connection);
    return connection;
  }

  /** On table shop. */
  public RespConnection shopper() throws IOException {
    RespConnection connection = connect();
    connection.call("AUTH", "shop", SHOP_PASSWORD);
    return connection;
  }

  @Override
  public void close() throws Exception {
    for (RespConnection each : connections) {
      each.close();
    }
    server.close();
    readers.close();
    timer.close();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(2_000);
    store.close();
  }

  /** Hands each request to another node's service as if it had come over one connection. */
  private static final class Direct implements Upstream {
    private final EventLoop loop;
    private final PeerService.Session session;

    Direct(ServedNode leader, EventLoop loop) {
      this.loop = loop;
      this.session = leader.server
          .peerService(new PeerLeaseGrants(new Lease(System::nanoTime), System::nanoTime))
          .connected(2, loop, () -> true);
    }

    @Override
    public void send(int node, PeerRequest request, Callback callback) {
      loop.execute(() -> {
        session.request(request, new PeerService.Answer() {
          @Override
          public void reply(Reply reply, int protocol) {
            ByteBuf bytes = Unpooled.buffer();
            ReplyEncoder.write(reply, protocol, bytes);
            reply(bytes);
          }

          @Override
          public void reply(ByteBuf reply) {
            callback.done(new PeerOutcome.Answered(reply));
            loop.execute(session::room);
          }

          @Override
          public void continues(long reply, ByteBuf bytes) {
            callback.done(new PeerOutcome.Continues(reply, bytes));
          }

          @Override
          public void refuse(PeerStatus status, long epoch) {
            callback.done(new PeerOutcome.Refused(status, epoch));
          }
        });
        session.batchEnd();
      });
    }
  }

  private final class SlowPeer implements Upstream {
    @Override
    public void send(int node, PeerRequest request, Callback callback) {
      boolean isStreak = StreakFrame.is(request.command());
      request.command().release();
      if (isStreak) {
        timer.after(0, () -> callback.done(new PeerOutcome.Answered(ForwardedBatches.nothing())));
        return;
      }
      timer.after(peerDelayMs, () -> {
        var bytes = ByteBufAllocator.DEFAULT.buffer();
        ReplyEncoder.write(Reply.bulk(FROM_PEER), request.protocol(), bytes);
        callback.done(new PeerOutcome.Answered(bytes));
      });
    }
  }
}
