package io.pika.node.server;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.Table;
import io.pika.core.settings.Settings;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.control.lease.EpochFences;
import io.pika.node.control.lease.Lease;
import io.pika.node.control.lease.PeerLeaseGrants;
import io.pika.node.control.lease.TopologyLeadership;
import io.pika.node.engine.Engine;
import io.pika.node.engine.background.Expirer;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.executor.Workers;
import io.pika.node.engine.spi.Followers;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogOptions;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.settings.NodeSettings;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreOptions;
import io.pika.proxy.peer.ClusterSecret;
import io.pika.proxy.peer.PeerOptions;
import io.pika.proxy.peer.PeerPool;
import io.pika.proxy.peer.PeerServer;
import io.pika.proxy.peer.PeerStream;
import io.pika.proxy.peer.PeerStreams;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.PeerTransport;
import io.pika.proxy.peer.SystemTimer;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.awaitility.Awaitility;

/**
 * Nodes in this process, connected by the real protocol, with a topology that the test makes. Node 1 leads all slots
 * of both tables. Nothing is replicated, unless a subclass supplies {@link Replicas}.
 */
public class ServedCluster implements AutoCloseable {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final ClusterSecret SECRET = new ClusterSecret(
      "secret-of-this-cluster".getBytes(StandardCharsets.UTF_8));
  private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(),
      0);
  /** Longer than any test. */
  private static final long LEASE_MS = 3_600_000;

  private final PeerTransport transport = PeerTransport.start(3, "served-cluster");
  private final SystemTimer timer = new SystemTimer();
  /** What the servers add to their timeouts. */
  volatile long extensionMs;
  private final PeerTimer serverTimer = new PeerTimer() {
    @Override
    public long nowMs() {
      return timer.nowMs();
    }

    @Override
    public void after(long delayMs, Runnable task) {
      timer.after(delayMs, task);
    }

    @Override
    public long extensionMs() {
      return extensionMs;
    }
  };
  private final List<Node> nodes = new ArrayList<>();
  private final List<NodeInfo> places = new ArrayList<>();
  private final List<RespConnection> connections = new ArrayList<>();

  /** The parts of a node that replication needs. */
  public record Parts(int id, Path directory, Settings settings, Topology topology,
      TopologyLeadership leadership, Store store, PeerStreams streams, PeerTimer timer) {}

  /** The replication of one node, which belongs to a higher module. */
  public interface Replicas extends PeerStream.Acceptor {
    Followers followers();

    void start(NodeServer server);

    void stop() throws InterruptedException;
  }

  private static final class NoReplicas implements Replicas {
    @Override
    public Followers followers() {
      return Followers.NOT_ASKED;
    }

    @Override
    public PeerStream.Receiver accept(int node, PeerStream stream) {
      throw new IllegalStateException("only replication opens streams");
    }

    @Override
    public void start(NodeServer server) {}

    @Override
    public void stop() {}
  }

  private final class Node {
    final Topology topology = new Topology();
    final Store store;
    final PeerPool pool;
    final NodeServer server;
    final SlotExecutor executor;
    final PeerServer peers;
    final Replicas replicas;
    final Expirer expirer;
    final Workers workers;
    final InetSocketAddress clients;

    Node(int id, Path directory, Function<Parts, Replicas> replicate, String... assignments)
        throws IOException, InterruptedException {
      store = Store.open(directory,
          StoreOptions.DEFAULT.withLog(new LogOptions(FsyncMode.NO, 8 << 20, false)),
          Clock.systemUTC());
      Lease lease = new Lease(System::nanoTime);
      lease.registeredAt(0);
      lease.extend(System.nanoTime(), LEASE_MS, LEASE_MS);
      TopologyLeadership leadership = new TopologyLeadership(topology, lease, new EpochFences(), id);
      pool = new PeerPool(id, topology, SECRET, PeerOptions.DEFAULTS, transport, timer, RANDOM);
      Settings settings = Settings.of(NodeSettings.SPEC, assignments);
      replicas = replicate.apply(new Parts(id, directory, settings, topology, leadership, store,
          new PeerStreams(id, SECRET, PeerOptions.DEFAULTS, transport, timer, RANDOM), timer));
      workers = new Workers("long-commands", 2, 256);
      executor = new SlotExecutor(store, leadership, replicas.followers(), workers, null);
      expirer = new Expirer(executor, Clock.systemUTC());
      server = new NodeServer(
          new ServerParts(id, settings, topology, leadership,
              Engine.of(executor), transport, pool, serverTimer, Clock.systemUTC(),
              System::nanoTime, RANDOM, attachments));
      peers = new PeerServer(id, SECRET, PeerOptions.DEFAULTS, transport, timer, RANDOM,
          server.peerService(new PeerLeaseGrants(lease, System::nanoTime)), replicas);
      places.add(new NodeInfo(id, "127.0.0.1", 0, peers.start(ANY_PORT).getPort(), 0, ""));
      clients = server.listen(ANY_PORT);
      server.start();
      expirer.start();
      replicas.start(server);
    }

    void stop() throws InterruptedException {
      expirer.close();
      server.close();
      workers.close();
      replicas.stop();
      pool.close();
      peers.close();
    }
  }

  private final LocalAttachments attachments = new LocalAttachments(
      () -> nodes.stream().map(node -> node.topology).toList());

  public ServedCluster(Path directory, int size, String... assignments)
      throws IOException, InterruptedException {
    this(directory, size, _ -> new NoReplicas(), assignments);
  }

  protected ServedCluster(Path directory, int size, Function<Parts, Replicas> replicate,
      String... assignments) throws IOException, InterruptedException {
    for (int id = 1; id <= size; id++) {
      nodes.add(new Node(id, directory.resolve("node" + id), replicate, assignments));
    }
    publishTopology();
  }

  private void publishTopology() {
    long version = nodes.getFirst().topology.version() + 1;
    List<Table> tables = List.of(ServedNode.table(0, "default", 16, ""),
        ServedNode.table(ServedNode.SHOP, "shop", 16, ""));
    nodes.forEach(
        node -> node.topology
            .apply(new TopologyChange(version, false, places, tables, List.of(), List.of())));
  }

  /** One more node in everybody's topology, at a port where anything may be. */
  public void addPlace(int port) {
    places.add(new NodeInfo(places.size() + 1, "127.0.0.1", 0, port, 0, ""));
    publishTopology();
  }

  public void put(Table table) {
    long version = nodes.getFirst().topology.version() + 1;
    nodes.forEach(node -> node.topology
        .apply(new TopologyChange(version, false, List.of(), List.of(table), List.of(), List.of())));
  }

  /** Raises the cluster from feature level 1 to the highest level. */
  public void finalizeUpgrade() {
    nodes.forEach(node -> node.topology.apply(ServedNode.finalization(node.topology)));
  }

  public void drop(int table) {
    long version = nodes.getFirst().topology.version() + 1;
    nodes.forEach(node -> node.topology
        .apply(new TopologyChange(version, false, List.of(), List.of(), List.of(), List.of(table))));
  }

  LocalAttachments attachments() {
    return attachments;
  }

  public NodeServer server(int node) {
    return nodes.get(node - 1).server;
  }

  int port(int node) {
    return nodes.get(node - 1).clients.getPort();
  }

  long forwardedInFlight(int node) {
    return nodes.get(node - 1).pool.stats().inFlight().sum();
  }

  public SlotExecutor executor(int node) {
    return nodes.get(node - 1).executor;
  }

  protected Replicas replicas(int node) {
    return nodes.get(node - 1).replicas;
  }

  /** For the message of a test that fails. */
  public String state(int node) {
    Node each = nodes.get(node - 1);
    return each.pool.stats() + ", " + each.server.pubSub().dropped() + " messages dropped";
  }

  public Store store(int node) {
    return nodes.get(node - 1).store;
  }

  /** A client of one node, from 1. */
  public RespConnection connect(int node) throws IOException {
    RespConnection connection = RespConnection.open("127.0.0.1", port(node), Duration.ofSeconds(20));
    connections.add(connection);
    return connection;
  }

  /** Its clients and peers are disconnected; it stays in the topology. */
  public void stop(int node) throws InterruptedException {
    nodes.get(node - 1).stop();
  }

  /** A client of one node that has sent a command of subscribing and read its replies. */
  public RespConnection subscriber(int node, String... command) throws IOException {
    RespConnection connection = connect(node);
    connection.send(command);
    connection.flush();
    for (int i = 1; i < command.length; i++) {
      long count = connection.read().items().getLast().number();
      if (count != i) {
        throw new AssertionError("subscribed to " + count + " channels, not to " + i);
      }
    }
    return connection;
  }

  /** Closes all clients; returns when the nodes have taken note. */
  public void disconnect() throws IOException {
    for (RespConnection each : connections) {
      each.close();
    }
    connections.clear();
    Awaitility.await().until(() -> nodes.stream().allMatch(node -> node.server.connectionCount() == 0));
  }

  @Override
  public void close() throws Exception {
    disconnect();
    for (Node node : nodes) {
      node.stop();
    }
    timer.close();
    transport.group().shutdownGracefully(0, 1, TimeUnit.SECONDS).await(2_000);
    nodes.forEach(node -> node.store.close());
  }
}
