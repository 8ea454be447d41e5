package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.pika.core.disk.DiskReserve;
import io.pika.core.grpc.RefusalCounters;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalGroupStatus;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.service.Credentials;
import io.pika.node.service.ServiceChannels;
import io.pika.node.service.ServiceRules;
import io.pika.node.service.ServiceServer;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.node.wal.client.WalClient;
import io.pika.testkit.process.FaultProxy;
import io.pika.testkit.process.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** WAL servers in this JVM, with group 1 founded by nodes 1 to 3 by default. Every start uses new ports, behind proxies that can stall. */
final class WalCluster implements AutoCloseable {
  static final Credentials PLAIN = new Credentials("the-secret-of-the-test", null);
  static final long LIMIT_BYTES = 64 << 20;
  private static final List<Integer> FOUNDERS = List.of(1, 2, 3);
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  final Topology topology = new Topology();
  final Wal wal;
  private final Path root;
  private final Credentials credentials;
  private final List<Integer> founders;
  private final Duration snapshotInterval;
  private final ServiceChannels channels;
  private final WalClient client;
  private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();

  private record Node(WalServer server, ServiceServer service, FaultProxy proxy) {}

  interface Call<T> {
    T run() throws WalException;
  }

  WalCluster(Path root, Credentials credentials) throws IOException {
    this(root, credentials, FOUNDERS, Duration.ZERO);
  }

  WalCluster(Path root, Credentials credentials, List<Integer> founders, Duration snapshotInterval)
      throws IOException {
    LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
    logs.getLogger("org.apache.ratis").setLevel(Level.OFF);
    logs.getLogger("io.grpc").setLevel(Level.WARN);
    logs.getLogger("io.pika.node.wal").setLevel(Level.INFO);
    this.root = root;
    this.credentials = credentials;
    this.founders = founders;
    this.snapshotInterval = snapshotInterval;
    channels = new ServiceChannels(topology, credentials);
    client = new WalClient(topology, channels);
    wal = client.group(1);
    members(founders);
  }

  void start(int... ids) throws IOException {
    for (int id : ids) {
      startWith(id, credentials);
    }
  }

  void startWith(int id, Credentials own) throws IOException {
    announce(startUnannounced(id, own));
  }

  void startStandalone(DiskReserve reserve) throws IOException {
    announce(startUnannounced(1, credentials, reserve));
  }

  /** The others still have its previous address. */
  NodeInfo startUnannounced(int id, Credentials own) throws IOException {
    return startUnannounced(id, own, null);
  }

  private NodeInfo startUnannounced(int id, Credentials own, @Nullable DiskReserve reserve)
      throws IOException {
    InetAddress host = InetAddress.getLoopbackAddress();
    int raftPort = FreePort.any();
    WalServer server = WalServer.start(new WalServer.Options(id, directory(id),
        new InetSocketAddress(host, raftPort), topology, own, LIMIT_BYTES, reserve),
        new GroupSupervisor.Intervals(Duration.ofMillis(100), snapshotInterval));
    ServiceRules rules = new ServiceRules(own.secret(), "test", topology, new RefusalCounters());
    ServiceServer service = new ServiceServer(new InetSocketAddress(host, 0), own.tls(), rules,
        server.services(), server.appendStreams(rules));
    FaultProxy proxy = FaultProxy.to(service.port());
    nodes.put(id, new Node(server, service, proxy));
    return new NodeInfo(id, "127.0.0.1", 0, 0, 0, 0, "",
        new NodeProfile("", Set.of(NodeRole.WAL), proxy.port(), raftPort));
  }

  void announce(NodeInfo info) {
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(info), List.of(), List.of(), List.of()));
  }

  void stop(int... ids) {
    Arrays.stream(ids).parallel().forEach(id -> {
      Node node = Objects.requireNonNull(nodes.remove(id));
      node.proxy().close();
      node.service().close();
      node.server().close();
    });
  }

  /** The node leaves the raft group, and its clients get neither a reply nor an error. */
  void freeze(int id) {
    Objects.requireNonNull(nodes.get(id)).proxy().hold();
    server(id).close();
  }

  void members(List<Integer> members) {
    members(members, WalGroup.Recovery.NONE);
  }

  void members(List<Integer> members, WalGroup.Recovery recovery) {
    topology.apply(new TopologyChange(topology.version() + 1, 0, false, List.of(), List.of(), List.of(),
        List.of(), List.of(),
        new ClusterConfig(FeatureLevel.MAX, List.of(new WalGroup(1, founders, members, recovery)))));
  }

  Path directory(int id) {
    return root.resolve("node-" + id).resolve("wal");
  }

  List<Path> files(int id, String regex) throws IOException {
    try (Stream<Path> files = Files.walk(directory(id))) {
      return files.filter(file -> directory(id).relativize(file).toString().matches(regex)).toList();
    }
  }

  /** The group as a storage server in that member's process sees it. */
  Wal beside(int id) {
    return client.readingFrom(server(id).localMembers()).group(1);
  }

  WalServer server(int id) {
    return Objects.requireNonNull(nodes.get(id)).server();
  }

  WalGroupStatus status(int id) {
    return server(id).statuses().stream().findFirst().orElse(WalGroupStatus.getDefaultInstance());
  }

  int leader() {
    return await().atMost(TIMEOUT)
        .until(() -> nodes.keySet().stream().filter(id -> status(id).getLeader()).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Until the node is a voter under its present identity and has applied what the leader has. */
  void awaitCaughtUp(int id) {
    eventually(() -> {
      assertThat(status(id).getError()).isEmpty();
      assertThat(status(id).getVotersList()).contains(id);
      assertThat(status(id).getAppliedIndex()).isEqualTo(status(leader()).getAppliedIndex());
    });
  }

  static void eventually(ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).ignoreException(UncheckedIOException.class).untilAsserted(assertion);
  }

  /** Repeats a call until its outcome is known, as the WAL's users do. */
  static <T> T retry(Call<T> call) throws WalException {
    long started = System.nanoTime();
    while (true) {
      try {
        return call.run();
      } catch (WalException error) {
        if (error.kind() != WalException.Kind.UNAVAILABLE
            || System.nanoTime() - started > TIMEOUT.toNanos()) {
          throw error;
        }
      }
    }
  }

  @Override
  public void close() {
    client.close();
    channels.close();
    stop(nodes.keySet().stream().mapToInt(Integer::intValue).toArray());
  }
}
