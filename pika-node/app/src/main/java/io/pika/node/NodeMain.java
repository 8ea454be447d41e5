package io.pika.node;

import io.pika.core.net.AllowedHosts;
import io.pika.node.server.sentinel.SentinelServer;
import io.pika.core.settings.Setting;
import io.netty.handler.ssl.SslContext;
import io.pika.core.disk.DiskProbe;
import io.pika.core.disk.LogOutput;
import io.pika.core.model.NodeRole;
import io.pika.core.net.NewAddresses;
import io.pika.core.rpc.ClientEndpoint;
import io.pika.core.settings.NodeMemory;
import io.pika.core.settings.ProcessArguments;
import io.pika.core.settings.ProcessArguments.Switch;
import io.pika.core.settings.Settings;
import io.pika.core.topology.Topology;
import io.pika.node.admission.AdmissionController;
import io.pika.node.compute.ScratchDirectory;
import io.pika.node.control.ControlPlane;
import io.pika.node.control.Ending;
import io.pika.node.control.IdentityKeeper;
import io.pika.node.control.LeadershipTransfer;
import io.pika.node.control.ManagerClient;
import io.pika.node.control.ManagerRefusal;
import io.pika.node.control.NodeAddress;
import io.pika.node.control.NodeIdentity;
import io.pika.node.control.Positions;
import io.pika.node.control.TableData;
import io.pika.node.control.TopologyCache;
import io.pika.node.control.lease.EpochFences;
import io.pika.node.control.lease.Lease;
import io.pika.node.control.lease.PeerLeaseRenewer;
import io.pika.node.control.lease.TopologyLeadership;
import io.pika.node.coordinator.transport.Relay;
import io.pika.node.engine.Engine;
import io.pika.node.engine.background.BigKeySearch;
import io.pika.node.engine.background.Expirer;
import io.pika.node.engine.executor.DiskReaders;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.executor.Workers;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.gateway.ComputePeers;
import io.pika.node.isolation.WorkerShares;
import io.pika.node.log.LogOptions;
import io.pika.node.quota.UsageReporter;
import io.pika.node.raft.RaftNode;
import io.pika.node.raft.net.Announcements;
import io.pika.node.raft.net.PeerNetwork;
import io.pika.node.replica.Replication;
import io.pika.node.server.NodeServer;
import io.pika.node.server.admin.DataMetrics;
import io.pika.node.server.admin.NodeAdmin;
import io.pika.node.server.connection.ClientTls;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.server.stats.NodeVersion;
import io.pika.node.server.stats.ProcessMemory;
import io.pika.node.service.Credentials;
import io.pika.node.settings.NodeSettings;
import io.pika.node.store.MemoryLoan;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.rocksdb.RocksLibrary;
import io.pika.proxy.peer.ClusterSecret;
import io.pika.proxy.peer.PeerOptions;
import io.pika.proxy.peer.PeerPool;
import io.pika.proxy.peer.PeerServer;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStreams;
import io.pika.proxy.peer.PeerTransport;
import io.pika.proxy.peer.SystemTimer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's process: reads settings, opens the store, joins the cluster, serves. What is opened is closed in the
 * reverse order, at SIGTERM as well as when the start fails half-way.
 */
public final class NodeMain implements AutoCloseable {
  static {
    EarlyClasses.initialize();
  }

  private static final Logger LOG = LoggerFactory.getLogger(NodeMain.class);
  private static final Switch ACCEPT_LOG_DAMAGE = new Switch("--accept-log-damage",
      "Start with a damaged log: truncate it at the damage and move the rest to separate files. Loses data.");
  private static final Switch ACCEPT_RESTORE = new Switch("--accept-restored-manager",
      "Accept a manager that was restored from an old backup: delete the local tables and slots that it does"
          + " not know. Loses data.");
  private static final Switch DISCARD_REPLICATED = new Switch("--discard-replicated-tables",
      "With --accept-restored-manager: also delete replicated tables, which cannot be copied out first."
          + " Loses data.");
  private static final Duration MANAGER_DEADLINE = Duration.ofSeconds(3);
  /** Most that the event loops' last work may take; clients and peers are gone by then. */
  private static final long STOP_MS = 2_000;
  private static final int MAX_LOOPS = 4;
  private static final int MAX_WORKERS = 8;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final Colocation colocation;
  private Runnable heartbeatNow = () -> {};

  NodeMain(Colocation colocation) {
    this.colocation = colocation;
  }

  public static void main(String[] arguments) throws InterruptedException {
    NewAddresses.shortenDnsCaches();
    switch (ProcessArguments.parse(arguments, NodeSettings.SPEC, NodeVersion.TEXT, ACCEPT_LOG_DAMAGE,
        ACCEPT_RESTORE, DISCARD_REPLICATED)) {
      case ProcessArguments.Outcome.Say(String text, int exitCode) -> {
        (exitCode == ExitCode.OK ? System.out : System.err).println(text);
        System.exit(exitCode);
      }
      case ProcessArguments.Outcome.Run(Settings settings, List<Switch> switches) -> {
        System.setOut(LogOutput.wrap(System.out));
        System.exit(NodeProcess.run(settings, switches));
      }
    }
  }

  /** @param end told with the exit code when the process has to end */
  GracefulShutdown start(Settings settings, List<Switch> switches, IntConsumer end)
      throws StartException, IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    long startedAtMs = clock.millis();
    Listeners listeners = Listeners.of(settings);
    Roles roles = new Roles(settings, listeners, colocation);
    Secrets secrets = Secrets.read(settings);
    Certificates certificates = Certificates.read(settings, listeners.usesTls());
    CompletableFuture<ManagerClient> manager = reachManager(settings, secrets, certificates.manager());

    NodeMemory memory = ProcessMemory.shares(settings);
    check(memory);
    Path directory = directory(settings, roles);
    Topology topology = new Topology();
    EpochFences promises = new EpochFences();
    LocalState local = Roles.needStore(settings)
        ? LocalState.of(roles.isCompute()
            ? openRemote(directory, settings, memory, clock)
            : open(directory, settings, memory, switches.contains(ACCEPT_LOG_DAMAGE), clock),
            topology, promises)
        : openWithoutStore(directory);
    AdmissionWiring.follow(settings, local.admission);
    if (roles.profile().roles().contains(NodeRole.DATA)) {
      CopyGuard.check(directory, listeners.advertisedHost(settings) + ":" + listeners.peers().getPort());
    }
    // Before the manager is waited for, who is being connected to meanwhile.
    PeerTransport transport = transport(settings, certificates, end);
    TopologyCache cache = closing(
        roles.isCompute() ? TopologyCache.none() : TopologyCache.open(directory.resolve("topology")));
    Lease lease = new Lease(System::nanoTime);
    NodeFacts facts = new NodeFacts(local.store, directory, closing(DiskProbe.start(directory)), topology,
        manager.join()::heartbeatStream,
        () -> Stream.concat(certificates.troubles(clock.instant()).stream(), roles.problems().stream())
            .toList());
    ControlPlane control = closing(new ControlPlane(
        manager.join(), address(settings, listeners, roles), local.identity, topology, cache,
        local.tables, local.positions, promises, lease, facts::report,
        startedAtMs, System::nanoTime));
    heartbeatNow = control::heartbeatNow;
    control.reporting(facts::reportDisk);
    if (!roles.isCompute()) {
      ClientEndpoint endpoint = listeners.endpoint(settings);
      control.reporting(heartbeat -> heartbeat.setEndpoint(endpoint));
    }
    control.ending(how -> endByOrder(how, roles, end));
    NodeAdmin admin = closing(listenForAdmin(settings, listeners, secrets));
    if (switches.contains(DISCARD_REPLICATED)) {
      control.discardReplicatedTables();
    }
    join(control, switches.contains(ACCEPT_RESTORE));

    return serve(
        new Joined(settings, listeners, roles, secrets, certificates, memory, directory, local, transport,
            topology, lease, promises, facts, control, admin),
        clock, end);
  }

  void heartbeatNow() {
    heartbeatNow.run();
  }

  /** The node's directory as the control plane uses it. @param store null if the node's roles need none */
  private record LocalState(@Nullable Store store, IdentityKeeper identity, TableData tables,
      Positions positions, AdmissionController admission) {
    static LocalState of(Store store, Topology topology, EpochFences fences) {
      return new LocalState(store, new StoreIdentityKeeper(store), new StoreTables(store),
          new StorePositions(store, topology, fences), store.admission());
    }
  }

  /** What runs on top of a store. */
  private record DataPlane(SlotExecutor executor, Replication replication, RaftNode raft) {}

  /** What exists once the node has an id and a topology. */
  private record Joined(Settings settings, Listeners listeners, Roles roles, Secrets secrets,
      Certificates certificates,
      NodeMemory memory, Path directory, LocalState local, PeerTransport transport, Topology topology,
      Lease lease,
      EpochFences promises, NodeFacts facts, ControlPlane control, NodeAdmin admin) {}

  private GracefulShutdown serve(Joined node, Clock clock, IntConsumer end)
      throws StartException, IOException, InterruptedException {
    Settings settings = node.settings;
    Topology topology = node.topology;
    Store store = node.local.store;
    NodeIdentity identity = node.local.identity.identity();
    ControlPlane control = node.control;
    SecureRandom random = new SecureRandom();
    int self = identity.nodeId();
    TopologyLeadership leadership = new TopologyLeadership(topology, node.lease, node.promises, self);
    SystemTimer timer = closing(SystemTimer.pauseAware());
    ClusterSecret secret = peerSecret(node, identity);
    PeerStreams streams = new PeerStreams(self, secret, PeerOptions.DEFAULTS, node.transport, timer, random);
    PeerNetwork raftNetwork = closing(new PeerNetwork(topology, streams, node.listeners.peers()));
    Announcements.listen(raftNetwork, topology);
    DataPlane data = store == null
        ? null
        : openDataPlane(node, store, leadership, streams, raftNetwork, timer);
    Engine engine = data == null ? Engine.empty() : Engine.of(data.executor);
    Leadership served = data == null ? leadership : data.executor.leadership();
    Supplier<PeerPool> newPeerPool = () -> new PeerPool(self, topology, secret, PeerOptions.DEFAULTS,
        node.transport, timer, random);
    PeerPool peers = closing(newPeerPool.get());
    ServerParts parts = new ServerParts(self, settings, topology, served, engine, node.transport, peers,
        timer, clock, System::nanoTime, random, control.attachments(), control.activation(),
        settings.get(NodeSettings.WAKE_TIMEOUT), control.activation(), control.barrier(),
        colocation.compute());
    NodeServer server = new NodeServer(parts);
    SentinelServer sentinel = new SentinelServer(parts, node.admin::isReady);
    PeerService peerService = server.peerService(control.backing());
    PeerServer peerServer = closing(
        new PeerServer(self, secret, PeerOptions.DEFAULTS, node.transport, timer, random,
            node.roles.throttled(sentinel.around(peerService), server, topology, engine, control, timer),
            raftNetwork.acceptor(data == null ? RefusedStream::new : data.replication)));
    peerServer.serveCompute(
        new ComputePeers(peerService, new Relay(topology, peers), server.crossTableRelay(), topology, timer,
            node.roles.refusals()));
    // Closed after the server, so that its last report has every command.
    node.roles.usageReporter(server, control).map(this::closing).ifPresent(UsageReporter::start);
    closing(server);
    node.facts.serving(server);

    listen(NodeSettings.PEER_PORT, List.of(node.listeners.peers()), peerServer::start);
    listenForClients(node, server, closing(sentinel));
    closing(new BackgroundThreads(() -> topology.isShared(self),
        () -> node.roles.compilesInBackground(topology.isShared(self)))).start();
    server.start();
    if (data != null) {
      startDataPlane(node, data, server, peers, clock);
    }
    startRoles(node,
        new Roles.Node(topology, identity, engine, server, peerServer.stats(), newPeerPool, control,
            new Credentials(node.secrets.betweenNodes(identity.clusterId()), node.certificates.cluster()),
            clock, end, node.local.admission));
    node.facts.replicating(data == null ? List::of : data.replication::report);
    if (data != null) {
      takeOrders(node, data, peers);
    }
    control.answering(server.questions());
    node.admin.serve(
        new NodeAdmin.Sources(server, identity.clusterId(), topology, control, node.lease,
            data == null ? null : new DataMetrics(data.executor, data.replication), peers.stats(),
            peerServer.stats(), node.facts::troubles, node.facts::freeBytes, node.memory, node.facts::tables,
            node.roles::readinessBlocker),
        node.roles.metrics());
    LOG.info("node {} serves clients on {}, peers on {}, metrics on {}", self, node.listeners.clients(),
        node.listeners.peers(), node.listeners.admin());
    return shutdown(node, data, server, peerServer);
  }

  private void startRoles(Joined node, Roles.Node parts)
      throws StartException, IOException, InterruptedException {
    closing(node.roles).start(parts);
    closing(AdmissionWiring.start(node.roles, parts, node.transport));
  }

  private static ClusterSecret peerSecret(Joined node, NodeIdentity identity) {
    return node.roles.isCompute()
        ? new ClusterSecret(node.control.computePeerKey())
        : node.secrets.forPeers(identity.clusterId());
  }

  private static GracefulShutdown shutdown(Joined node, @Nullable DataPlane data, NodeServer server,
      PeerServer peerServer) {
    Store store = node.local.store;
    return new GracefulShutdown(node.control.lifecycle(), node.roles, peerServer.stats(),
        () -> store == null ? 0 : store.snapshots().count(),
        () -> data != null && data.raft.transferLeaderships(),
        server.clientDrain(), node.settings.get(NodeSettings.SHUTDOWN_DELAY),
        node.settings.get(NodeSettings.SHUTDOWN_TIMEOUT));
  }

  private DataPlane openDataPlane(Joined node, Store store, TopologyLeadership leadership,
      PeerStreams streams, PeerNetwork raftNetwork, SystemTimer timer) throws IOException {
    Settings settings = node.settings;
    Replication replication = closing(new Replication(store.identity().nodeId(), node.topology, leadership,
        store, streams, timer, node.directory, () -> settings.get(NodeSettings.ACKS_TIMEOUT)));
    follow(settings, replication);
    RaftNode raft = closing(
        new RaftNode(new RaftNode.Options(store.identity().nodeId(), node.directory, node.topology, store,
            raftNetwork, () -> settings.get(NodeSettings.REPL_LOG_SIZE),
            node.control::durableVersion, node.control::heartbeatNow)));
    leadership.useRaft(raft);
    SlotExecutor executor = new SlotExecutor(store, node.roles.leadership(leadership),
        node.roles.followers(raft.followers(replication.acknowledgements(), timer)),
        closing(workers(settings)),
        closing(new DiskReaders()));
    WorkerShares shares = new WorkerShares(node.topology, store.identity().nodeId());
    executor.workers().shareBy(shares::shareOf);
    executor.isolateWhile(() -> node.topology.isShared(store.identity().nodeId()));
    executor.limitTime(table -> shares.isConfined(table) ? settings.get(NodeSettings.LUA_TIME_LIMIT) : 0);
    return new DataPlane(executor, replication, raft);
  }

  private void startDataPlane(Joined node, DataPlane data, NodeServer server, PeerPool peers, Clock clock) {
    startBackgroundWork(data.executor, node.roles, clock, node.topology,
        new MemoryLoan(data.executor.store(), node.memory, new ProcessMemory()));
    data.replication.start();
    closing(new PeerLeaseRenewer(server.self(), node.topology, node.lease, peers, System::nanoTime)).start();
    server.readCopies(data.replication::isFresh);
    if (!node.roles.isCompute()) {
      data.raft.start();
      server.readCopies((_, _, range) -> data.raft.isFresh(range));
      node.control.reporting(data.raft::report);
      node.roles.metrics().add(data.raft);
    }
  }

  private static void takeOrders(Joined node, DataPlane data, PeerPool peers) {
    Store store = data.executor.store();
    node.control.serving(connectingFirst(data.raft.handOver(data.replication.handOver()), peers),
        data.replication.twins(node.control::durableVersion), data.replication::compare);
    node.control.reportLoads(new SlotLoads(store.identity().nodeId(), node.topology, store)::answer);
  }

  private static NodeAddress address(Settings settings, Listeners listeners, Roles roles)
      throws StartException {
    return new NodeAddress(listeners.advertisedHost(settings), listeners.clients().getFirst().getPort(),
        settings.get(NodeSettings.TLS_PORT), listeners.peers().getPort(), listeners.admin().getPort(),
        settings.get(NodeSettings.ZONE), NodeVersion.TEXT, roles.profile());
  }

  /** Soon all that is asked here for the slots goes to the heir. */
  private static LeadershipTransfer connectingFirst(LeadershipTransfer handOver, PeerPool peers) {
    return order -> {
      peers.expect(order.getHeir());
      return handOver.run(order);
    };
  }

  /** What is done with keys that nobody asks for, and that it makes way for those who ask. */
  private void startBackgroundWork(SlotExecutor executor, Roles roles, Clock clock, Topology topology,
      MemoryLoan loan) {
    closing(loan).start();
    if (roles.isCompute()) {
      return;
    }
    closing(new Expirer(executor, clock)).start();
    BigKeySearch bigKeys = closing(new BigKeySearch(executor));
    bigKeys.start();
    topology.listen(change -> bigKeys.leadersChanged());
  }

  /** A compute node that is removed ends by itself, after its last replies. */
  private static void endByOrder(Ending how, Roles roles, IntConsumer end) {
    if (how == Ending.RESTARTED || !roles.isCompute()) {
      end.accept(endedBy(how));
    }
  }

  private static int endedBy(Ending how) {
    return switch (how) {
      case RESTARTED -> {
        LOG.info("restarting at the manager's request");
        yield ExitCode.RESTART;
      }
      case REMOVED -> {
        LOG.info(
            "this node was removed from the cluster and exits; start it with an empty directory to join as a"
                + " new node");
        yield ExitCode.REFUSED;
      }
    };
  }

  private void listenForClients(Joined node, NodeServer server, SentinelServer sentinel)
      throws StartException, InterruptedException {
    node.roles.metrics().add(sentinel);
    if (node.roles.isCompute() && colocation.rpc().isInProcess()) {
      return;
    }
    Listeners listeners = node.listeners;
    ClientTls tls = node.certificates.clients();
    listen(NodeSettings.PORT, colocation.clientPort().offer(server, listeners.clients()), server::listen);
    listen(NodeSettings.TLS_PORT, listeners.encrypted(), each -> server.listen(each, tls));
    listen(NodeSettings.HTTP_PORT, listeners.http(),
        each -> server.listenForHttp(each, null, node.admin::isReady));
    listen(NodeSettings.HTTPS_PORT, listeners.https(),
        each -> server.listenForHttp(each, tls, node.admin::isReady));
    listen(NodeSettings.SENTINEL_PORT, listeners.sentinel(), each -> sentinel.listen(each, null));
    listen(NodeSettings.SENTINEL_TLS_PORT, listeners.sentinelTls(), each -> sentinel.listen(each, tls));
  }

  /** On a thread of its own: connecting takes as long as opening the store does, and waits mostly. */
  private CompletableFuture<ManagerClient> reachManager(Settings settings, Secrets secrets,
      @Nullable SslContext trust) {
    return CompletableFuture.supplyAsync(() -> {
      ManagerClient manager = new ManagerClient(colocation.rpc(), settings.get(NodeSettings.MANAGER),
          secrets.cluster(),
          MANAGER_DEADLINE, trust);
      manager.connect();
      return manager;
    }, task -> Thread.ofPlatform().name("manager-connection").daemon().start(task));
  }

  private Path directory(Settings settings, Roles roles) throws StartException {
    Path directory = settings.get(NodeSettings.DIR);
    try {
      return roles.isCompute() ? closing(ScratchDirectory.open(directory)).path() : directory;
    } catch (IOException unusable) {
      throw new StartException(ExitCode.DIRECTORY, unusable);
    }
  }

  private Store openRemote(Path directory, Settings settings, NodeMemory memory, Clock clock)
      throws StartException {
    try {
      long cacheBytes = settings.get(NodeSettings.COMPUTE_CACHE);
      Store store = Store.openRemote(directory,
          colocation.rpc().isInProcess()
              ? StoreOptions.forStandalone(memory, cacheBytes)
              : StoreOptions.forCompute(memory, cacheBytes),
          clock);
      // The WAL service makes its writes durable, and the store is never opened again.
      opened.push(store::abandon);
      return store;
    } catch (StoreException refused) {
      throw cannotOpen(refused);
    }
  }

  private Store open(Path directory, Settings settings, NodeMemory memory,
      boolean acceptLogDamage,
      Clock clock)
      throws StartException {
    String trouble = RocksLibrary.trouble();
    if (trouble != null) {
      throw new StartException(ExitCode.FAILED, trouble);
    }
    StoreOptions options = StoreOptions.DEFAULT.withMemory(memory.dataBytes(), memory.heapBytes(),
        memory.lentBytes(), ProcessMemory.mostOpenFiles());
    LogOptions log = new LogOptions(settings.get(NodeSettings.FSYNC), LogOptions.DEFAULT.segmentBytes(),
        acceptLogDamage, settings.get(NodeSettings.REPL_LOG_SIZE));
    try {
      Store store = Store.open(directory, options.withLog(log), clock);
      opened.push(store);
      settings.onChange(NodeSettings.FSYNC, mode -> store.log().fsync(mode));
      return store;
    } catch (StoreException refused) {
      throw cannotOpen(refused);
    }
  }

  private LocalState openWithoutStore(Path path) throws StartException {
    try {
      StorelessDirectory directory = closing(StorelessDirectory.open(path));
      return new LocalState(null, directory, directory, directory, new AdmissionController(System::nanoTime));
    } catch (StoreException refused) {
      throw cannotOpen(refused);
    }
  }

  private static StartException cannotOpen(StoreException refused) {
    return switch (refused.kind()) {
      case DAMAGED -> new StartException(ExitCode.DAMAGE, refused);
      case LOCKED, FOREIGN, OTHER_OWNER, DISK, REMOTE -> new StartException(ExitCode.DIRECTORY, refused);
    };
  }

  private static void check(NodeMemory memory) throws StartException {
    String refusal = memory.refusal(ProcessMemory.machineBytes());
    if (refusal != null) {
      throw new StartException(ExitCode.USAGE, refusal);
    }
  }

  private static void join(ControlPlane control, boolean acceptRestore)
      throws StartException, IOException, InterruptedException {
    try {
      control.start(acceptRestore);
    } catch (ManagerRefusal refused) {
      throw new StartException(ExitCode.REFUSED, refused);
    }
  }

  private static NodeAdmin listenForAdmin(Settings settings, Listeners listeners, Secrets secrets)
      throws StartException {
    try {
      return new NodeAdmin(listeners.admin(), secrets.admin(),
          AllowedHosts.parse(settings.get(NodeSettings.ALLOWED_HOSTS)));
    } catch (IOException taken) {
      throw cannotListen(NodeSettings.ADMIN_PORT.name(), listeners.admin(), taken);
    }
  }

  private interface Listen {
    InetSocketAddress on(InetSocketAddress address) throws IOException, InterruptedException;
  }

  private static void listen(Setting<Integer> port, List<InetSocketAddress> addresses, Listen listen)
      throws StartException, InterruptedException {
    for (InetSocketAddress address : addresses) {
      try {
        listen.on(address);
      } catch (IOException taken) {
        throw cannotListen(port.name(), address, taken);
      }
    }
  }

  static StartException cannotListen(String setting, InetSocketAddress address, IOException why) {
    return new StartException(ExitCode.ADDRESS, "cannot listen on " + address.getHostString() + ":"
        + address.getPort() + " (" + why.getMessage() + "): set " + setting
        + " to another port, or stop the process that uses it");
  }

  private static void follow(Settings settings, Replication replication) {
    replication.keepLog(settings.get(NodeSettings.REPL_LOG_SIZE));
    settings.onChange(NodeSettings.REPL_LOG_SIZE, replication::keepLog);

  }

  private PeerTransport transport(Settings settings, Certificates certificates, IntConsumer end) {
    int asked = settings.get(NodeSettings.IO_THREADS);
    int loops = asked > 0 ? asked : defaultLoops();
    PeerTransport transport = PeerTransport.start(loops, "loop", settings.get(NodeSettings.IO_URING))
        .with(certificates.peers()).withinProcess(colocation.peerLoops());
    // Heartbeats would go on, and the node would keep slots that it cannot serve.
    transport.onLoopFailure(cause -> {
      LOG.error("stopping the node because an event loop failed", cause);
      end.accept(ExitCode.FAILED);
    });
    opened.push(() -> transport.group().shutdownGracefully(0, STOP_MS, TimeUnit.MILLISECONDS).await(STOP_MS));
    return transport;
  }

  static int defaultLoops() {
    return Math.clamp(Runtime.getRuntime().availableProcessors() - 1L, 1, MAX_LOOPS);
  }

  private static Workers workers(Settings settings) {
    int asked = settings.get(NodeSettings.LONG_COMMAND_THREADS);
    int threads = asked > 0 ? asked : Math.min(Runtime.getRuntime().availableProcessors(), MAX_WORKERS);
    return new Workers("long-command", threads, settings.get(NodeSettings.LONG_COMMAND_QUEUE));
  }

  private <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }

  /** Newest first: no new work, then what is under way, then what it needs. */
  @Override
  public void close() {
    while (!opened.isEmpty()) {
      try {
        opened.pop().close();
      } catch (Exception failure) {
        LOG.warn("error during shutdown", failure);
      }
    }
    LOG.info("stopped");
  }
}
