package io.pika.node;

import io.pika.node.objectstore.SingleWriterStore;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.grpc.RefusalCounters;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.node.admission.AdmissionController;
import io.pika.node.backup.BackupService;
import io.pika.node.compute.Admission;
import io.pika.node.compute.BatchedReports;
import io.pika.node.compute.CommitQueues;
import io.pika.node.compute.ComputeNode;
import io.pika.node.compute.ComputeParts;
import io.pika.node.compute.WarmUp;
import io.pika.node.compute.capacity.CapacityUnit;
import io.pika.node.compute.capacity.NodeCapacity;
import io.pika.node.compute.capacity.ThreadCpu;
import io.pika.node.compute.capacity.Throttle;
import io.pika.node.compute.reader.ReaderRole;
import io.pika.node.compute.standby.RemoteLog;
import io.pika.node.compute.standby.Standbys;
import io.pika.node.control.BackupCommands;
import io.pika.node.control.ControlPlane;
import io.pika.node.control.NodeIdentity;
import io.pika.node.encryption.EncryptingWal;
import io.pika.node.encryption.KeySource;
import io.pika.node.encryption.ManagerKeys;
import io.pika.node.engine.Engine;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.history.ChangeFeed;
import io.pika.node.history.ChangeSource;
import io.pika.node.objectstore.GuardedObjectStore;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.ObjectStores;
import io.pika.node.quota.UsageReporter;
import io.pika.node.reshard.Reshards;
import io.pika.node.server.NodeServer;
import io.pika.node.service.Credentials;
import io.pika.node.service.Role;
import io.pika.node.service.ServiceChannels;
import io.pika.node.service.ServiceRules;
import io.pika.node.service.ServiceServer;
import io.pika.node.service.StreamService;
import io.pika.node.settings.NodeSettings;
import io.pika.node.settings.RoleList;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.client.ReadClient;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.keys.StorageKeys;
import io.pika.node.storage.server.HistoryService;
import io.pika.node.storage.server.StorageServer;
import io.pika.node.storage.server.UploadIntervals;
import io.pika.node.storage.server.UploadWitness;
import io.pika.node.storage.table.HistoryLimit;
import io.pika.node.store.format.StoreDirectory;
import io.pika.node.wal.LocalMembers;
import io.pika.node.wal.client.WalClient;
import io.pika.node.wal.server.WalServer;
import io.pika.proxy.peer.PeerPool;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStats;
import io.pika.proxy.peer.PeerTimer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Wires the serverless roles of the node process, and its backup service. */
final class Roles implements AutoCloseable {
  private final Settings settings;
  private final Colocation colocation;
  private final NodeProfile profile;
  private final InetAddress host;
  private final List<Role> services = new CopyOnWriteArrayList<>();
  private final List<MeterBinder> metrics = new ArrayList<>();
  private final RefusalCounters refusals = new RefusalCounters();
  /** In the order of opening. */
  private final List<Runnable> closers = new ArrayList<>();
  /** Used only through {@link #guarded}. */
  private final @Nullable ObjectStore objects;
  private final PasswordWarmUp passwordWarmUp = new PasswordWarmUp();
  private @Nullable GuardedObjectStore guarded;
  private volatile Supplier<Optional<String>> storeBlocker = Optional::empty;
  private @Nullable CommitPath commitPath;
  private @Nullable NodeCapacity capacity;

  /** What replaces the leadership and the followers of classic tables on a compute node. */
  private record CommitPath(Admission admission, CommitQueues commits) {}

  /** The parts of the process that exist before the roles start. */
  record Node(Topology topology, NodeIdentity identity, Engine engine, NodeServer server, PeerStats peers,
      Supplier<PeerPool> newPeerPool,
      ControlPlane control,
      Credentials credentials, Clock clock, IntConsumer end, AdmissionController admission) {}

  /** Checks the settings and the ports, before the node registers. */
  Roles(Settings settings, Listeners listeners, Colocation colocation) throws StartException {
    this.colocation = colocation;
    Set<NodeRole> roles = RoleList.parse(settings.get(NodeSettings.ROLES));
    boolean wal = roles.contains(NodeRole.WAL);
    boolean storage = roles.contains(NodeRole.STORAGE);
    this.settings = settings;
    this.host = listeners.peers().getAddress();
    this.profile = new NodeProfile(settings.get(NodeSettings.NAME), roles,
        wal || storage ? freePort(settings, NodeSettings.SERVICE_PORT, host) : 0,
        wal ? freePort(settings, NodeSettings.RAFT_PORT, host) : 0,
        settings.get(NodeSettings.REVISION), settings.get(NodeSettings.HOST_LABEL));
    boolean backups = roles.contains(NodeRole.DATA) && !settings.get(NodeSettings.OBJECT_STORE).isBlank();
    if (settings.get(NodeSettings.S3_SINGLE_WRITER) && !colocation.rpc().isInProcess()) {
      throw new StartException(ExitCode.USAGE, "s3-single-writer is only for a standalone server");
    }
    this.objects = storage || backups ? objectStore(settings) : null;
  }

  private static int freePort(Settings settings, Setting<Integer> setting, InetAddress host)
      throws StartException {
    return Listeners.free(setting, host, settings.get(setting)).getPort();
  }

  private static ObjectStore objectStore(Settings settings) throws StartException {
    String location = settings.get(NodeSettings.OBJECT_STORE);
    if (location.isBlank()) {
      throw new StartException(ExitCode.USAGE,
          "the storage role needs object-store: a directory or s3://bucket/prefix");
    }
    try {
      return ObjectStores.open(location, settings.get(NodeSettings.S3_ENDPOINT),
          settings.get(NodeSettings.S3_REGION), settings.get(NodeSettings.S3_CA_FILE));
    } catch (IllegalArgumentException invalid) {
      throw new StartException(ExitCode.USAGE, "object-store: " + invalid.getMessage());
    }
  }

  /** A former data node still opens its store, so that it deletes what is left of moved slots and dropped tables. */
  static boolean needStore(Settings settings) {
    Set<NodeRole> roles = RoleList.parse(settings.get(NodeSettings.ROLES));
    return roles.contains(NodeRole.DATA) || roles.contains(NodeRole.COMPUTE)
        || StoreDirectory.hasStore(settings.get(NodeSettings.DIR));
  }

  NodeProfile profile() {
    return profile;
  }

  boolean isCompute() { return profile.roles().contains(NodeRole.COMPUTE); }

  /** Whether requests go before the JIT compiler. Not where one process does nearly all the work, which gains more from warming up soon. */
  boolean compilesInBackground(boolean isShared) {
    return !colocation.rpc().isInProcess()
        && (isCompute() ? isShared : !profile.roles().equals(Set.of(NodeRole.DATA)));
  }

  /** Otherwise all its clients connect to it, and its remaining requests come from jobs such as a reshard. */
  boolean servesOtherNodes() {
    return colocation.rpc().isInProcess() ? isCompute() : !profile.roles().equals(Set.of(NodeRole.GATEWAY));
  }

  Leadership leadership(Leadership classic) {
    return isCompute() ? commitPath().admission() : classic;
  }

  Followers followers(Followers classic) {
    return isCompute() ? commitPath().commits() : classic;
  }

  private CommitPath commitPath() {
    if (commitPath == null) {
      // Shorter than the gateway's timeout, so that the client gets the error that names the WAL.
      Duration timeout = settings.get(NodeSettings.REQUEST_TIMEOUT).multipliedBy(4).dividedBy(5);
      commitPath = new CommitPath(new Admission(),
          new CommitQueues(System::nanoTime, TimeoutClock.system(), timeout));
    }
    return commitPath;
  }

  void start(Node node) throws IOException, StartException, InterruptedException {
    if (colocation.rpc().isInProcess()) {
      node.control().runInManagerProcess();
    }
    metrics.add(node.server().gatewayMetrics());
    metrics.add(node.server().accessMetrics());
    metrics.add(node.server().observerMetrics());
    metrics.add(node.server().replicaReadMetrics());
    metrics.add(node.server().exportMetrics());
    metrics.add(node.server().transactionMetrics());
    metrics.add(refusals);
    if (profile.roles().equals(Set.of(NodeRole.GATEWAY))) {
      passwordWarmUp.start();
    }
    if (isCompute() || profile.servicePort() != 0) {
      startServerless(node);
    }
    if (profile.roles().contains(NodeRole.GATEWAY) || profile.roles().contains(NodeRole.DATA)) {
      startLogReaders(node);
    }
    node.control().serveBackups(objects == null
        ? BackupCommands.NO_OBJECT_STORE
        : startBackups(node, guard(node, objects, GuardedObjectStore.Witness.NONE))::poll);
  }

  /** The change feed and reshards. Their own connections open on first use, so that long polls do not use up the calls of a storage role. */
  private void startLogReaders(Node node) throws IOException {
    ServiceChannels channels = new ServiceChannels(colocation.rpc(), node.topology(),
        node.credentials()::secret, node.credentials().tls());
    closers.add(channels::close);
    WalClient wal = new WalClient(node.topology(), channels, TimeoutClock.system());
    closers.add(wal::close);
    ReadClient storage = new ReadClient(node.topology(), channels, settings.get(NodeSettings.REQUEST_TIMEOUT),
        TimeoutClock.system());
    ChangeFeed feed = new ChangeFeed(node.topology(),
        new ChangeSource(wal.readingFrom(colocation.wal()), storage), node.credentials().secret(),
        node.clock());
    closers.add(feed::close);
    metrics.add(feed);
    node.server().serve(feed);
    storage.pinAs(node.identity().nodeId());
    Reshards reshards = new Reshards(
        new Reshards.Parts(node.topology(), node.server().router(), wal, storage, node.admission()));
    closers.add(reshards::close);
    metrics.add(reshards);
    node.control().serveReshards(reshards);
  }

  /** The storage server starts first, and shares its guard with the backup service. */
  private GuardedObjectStore guard(Node node, ObjectStore store, GuardedObjectStore.Witness witness) {
    if (guarded == null) {
      String clusterId = node.identity().clusterId();
      boolean emulates = settings.get(NodeSettings.S3_SINGLE_WRITER)
          && ObjectStores.directoryOf(store.location()) == null;
      guarded = new GuardedObjectStore(emulates ? new SingleWriterStore(store, clusterId) : store, clusterId,
          node.topology(), witness);
    }
    return guarded;
  }

  /** On a compute node, measures the load of the tables and holds them to their capacity units. */
  PeerService throttled(PeerService service, NodeServer server, Topology topology, Engine engine,
      ControlPlane control,
      PeerTimer timer) {
    if (!isCompute()) {
      return service;
    }
    SlotExecutor executor = engine.executor().orElseThrow();
    CapacityUnit unit = new CapacityUnit(settings.get(NodeSettings.UNIT_MILLICORES) / 1000.0,
        settings.get(NodeSettings.UNIT_CACHE));
    NodeCapacity measured = new NodeCapacity(
        new NodeCapacity.Options(server.self(), unit, Runtime.getRuntime().availableProcessors(),
            settings.get(NodeSettings.HOST_UNITS)),
        executor.store().pageCaches(), new ThreadCpu(), System::nanoTime);
    measured.follow(topology);
    measured.announceSuspectsBy(control::heartbeatNow);
    executor.workers().observe(measured::longCommandStarted);
    server.observeScans(measured::scanStarted);
    control.reporting(heartbeat -> heartbeat.setCapacity(measured.report()));
    metrics.add(measured);
    capacity = measured;
    return new Throttle(service, measured, timer);
  }

  /** Empty if the node has neither clients nor stored tables. */
  Optional<UsageReporter> usageReporter(NodeServer server, ControlPlane control) {
    if (isCompute() || profile.roles().equals(Set.of(NodeRole.WAL))) {
      return Optional.empty();
    }
    UsageReporter reporter = server.newUsageReporter(control.usage());
    metrics.add(reporter);
    return Optional.of(reporter);
  }

  private static KeySource storageKeys(Node node, ObjectStore store) {
    return new StorageKeys(new ManagerKeys(node.topology(), node.control().keys()), store);
  }

  private BackupService startBackups(Node node, ObjectStore store) {
    HistoryService history = services.stream().filter(StorageServer.class::isInstance)
        .map(role -> ((StorageServer) role).history()).findFirst().orElse(null);
    BackupService.Data data = node.engine().executor()
        .map(
            executor -> new BackupService.Data(executor.store(), executor.leadership(), executor.followers()))
        .orElse(null);
    BackupService service = new BackupService(
        new BackupService.Options(node.identity().clusterId(), node.topology(), store,
            settings.get(NodeSettings.DIR).resolve("backup"), node.clock(), data, history,
            storageKeys(node, store), node.admission()));
    if (history == null) {
      closers.add(store::close);
    }
    closers.add(service::close);
    return service;
  }

  private void startServerless(Node node) throws IOException, StartException, InterruptedException {
    ServiceChannels channels = new ServiceChannels(colocation.rpc(), node.topology(),
        isCompute() ? node.control()::computeCredential : node.credentials()::secret,
        node.credentials().tls());
    closers.add(channels::close);
    WalClient wal = new WalClient(node.topology(), channels, TimeoutClock.system());
    closers.add(wal::close);
    if (isCompute()) {
      startCompute(node, wal.readingFrom(colocation.wal()), channels);
    } else {
      startServices(node, wal);
    }
  }

  private void startCompute(Node node, WalClient wal, ServiceChannels channels)
      throws IOException, InterruptedException {
    ComputeParts.Manager manager = new ComputeParts.Manager() {
      @Override
      public CompletableFuture<?> report(ComputeReport report) {
        return node.control().activation().report(report);
      }

      @Override
      public boolean isMember() { return node.control().isRegistered(); }
    };
    SlotExecutor executor = node.engine().executor().orElseThrow();
    CommitPath path = commitPath();
    path.commits().follow(node.topology());
    path.commits().refuseWritesWhile(colocation.wal()::isDiskFull);
    // Shorter than the gateway's timeout, so that the client gets the error that names the cause.
    ReadClient storage = new ReadClient(node.topology(), channels,
        settings.get(NodeSettings.REQUEST_TIMEOUT).multipliedBy(3).dividedBy(5), TimeoutClock.system(),
        colocation::storage);
    ManagerKeys keys = new ManagerKeys(node.topology(), node.control().keys());
    keys.forgetLeavingTenants();
    EncryptingWal.warmUp(keys);
    Standbys standbys = standbys(node, wal, storage, keys);
    ComputeParts parts = new ComputeParts(node.server().self(), node.topology(), executor.store(),
        executor, path.admission(), path.commits(),
        group -> new EncryptingWal(wal.group(group), keys, settings.get(NodeSettings.DIR)), storage, standbys,
        new BatchedReports(manager, node.topology()),
        node.server()::activity, node.server()::idleWaits, node.server().pubSub()::isPublishing,
        node.server()::isReplying,
        node.peers().connections()::sum, node.clock());
    try (PeerPool peers = node.newPeerPool().get()) {
      WarmUp.run(parts, storage, peers);
    }
    node.server().readCopies((table, slot, _) -> standbys.isFresh(table, slot));
    ComputeNode compute = new ComputeNode(parts, List.of(ReaderRole.source(parts)),
        () -> node.end().accept(ExitCode.RESTART));
    compute.start();
    closers.add(compute::close);
    closers.add(colocation.publish(node.server(), Objects.requireNonNull(capacity)));
    metrics.add(compute);
    node.control().reporting(heartbeat -> heartbeat.setIdleMs(compute.idleMs()));
    closers.add(RehearsalNode.start(settings, parts, () -> {
      EncryptingWal.warmUp(keys);
      WarmUp.callServers(parts, storage);
    })::close);
  }

  /** With their own connections, so that long polls do not use up the calls that appends need. */
  private Standbys standbys(Node node, WalClient wal, ReadClient storage, ManagerKeys keys)
      throws IOException {
    ServiceChannels channels = new ServiceChannels(colocation.rpc(), node.topology(),
        node.control()::computeCredential,
        node.credentials().tls());
    closers.add(channels::close);
    Standbys standbys = new Standbys(node.engine().store().orElseThrow(), storage, RemoteLog.opener(
        wal.over(channels), storage::uploadedRecords, keys,
        settings.get(NodeSettings.DIR)));
    metrics.add(standbys.metrics());
    return standbys;
  }

  private void startServices(Node node, WalClient wal) throws IOException, StartException {
    NodeIdentity self = node.identity();
    Path directory = settings.get(NodeSettings.DIR);
    ServiceRules rules = new ServiceRules(node.credentials().secret(), self.clusterId(), node.topology(),
        refusals);
    StreamService streams = StreamService.NONE;
    LocalMembers members = LocalMembers.NONE;
    if (profile.roles().contains(NodeRole.WAL)) {
      WalServer server = WalServer.start(new WalServer.Options(self.nodeId(), directory.resolve("wal"),
          new InetSocketAddress(host, profile.raftPort()), node.topology(), node.credentials(),
          settings.get(NodeSettings.WAL_TABLE_LIMIT), colocation.reserve()));
      add(server);
      node.control().onWalTransfers(server::requestTransfers);
      streams = server.appendStreams(rules);
      members = colocation.publish(server);
    }
    if (objects != null && profile.roles().contains(NodeRole.STORAGE)) {
      GuardedObjectStore store = guard(node, objects, new UploadWitness(node.topology(), wal::group));
      store.health().onFirstCheck(node.control()::heartbeatNow);
      storeBlocker = () -> store.health().readinessBlocker(node.topology());
      StorageServer server = StorageServer
          .start(new StorageServer.Options(self.nodeId(), self.clusterId(), directory.resolve("storage"),
              node.topology(), wal.readingFrom(members)::group, store,
              uploadIntervals(),
              settings.get(NodeSettings.STORAGE_CACHE), storageKeys(node, store),
              new HistoryLimit(settings.get(NodeSettings.HISTORY_RATIO),
                  settings.get(NodeSettings.HISTORY_ALLOWANCE)),
              cachePlacement(), storeDirectory()), node.server().meters(), node.admission());
      add(server);
      colocation.publish(server);
    }
    InetSocketAddress address = new InetSocketAddress(host, profile.servicePort());
    try {
      closers.add(new ServiceServer(colocation.rpc(), address, node.credentials().tls(),
          rules, services.stream().flatMap(role -> role.services().stream()).toList(), streams)::close);
    } catch (IOException taken) {
      throw NodeMain.cannotListen(NodeSettings.SERVICE_PORT.name(), address, taken);
    }
    node.control().reporting(heartbeat -> services.forEach(role -> role.report(heartbeat)));
  }

  private DiskCache.Placement cachePlacement() {
    return colocation.rpc().isInProcess() && !settings.get(NodeSettings.OBJECT_STORE).startsWith("s3://")
        ? DiskCache.Placement.BESIDE_STORE
        : DiskCache.Placement.APART;
  }

  /** Null unless the store is a directory that is read in place. */
  private @Nullable Path storeDirectory() {
    Path directory = ObjectStores.directoryOf(settings.get(NodeSettings.OBJECT_STORE));
    boolean cached = directory == null || switch (settings.get(NodeSettings.CACHE_DIRECTORY_STORE)) {
      case AUTO -> OpenFiles.isOnNetwork(directory);
      case ALWAYS -> true;
      case NEVER -> false;
    };
    return cached ? null : directory;
  }

  /** An operator who has set only upload-interval has chosen it for all writes. */
  private UploadIntervals uploadIntervals() {
    Duration interval = settings.get(NodeSettings.UPLOAD_INTERVAL);
    boolean coversAll = !settings.origin(NodeSettings.UPLOAD_INTERVAL).equals("default")
        && settings.origin(NodeSettings.SMALL_UPLOAD_INTERVAL).equals("default");
    return new UploadIntervals(interval,
        coversAll ? interval : settings.get(NodeSettings.SMALL_UPLOAD_INTERVAL));
  }

  private void add(Role role) {
    services.add(role);
    metrics.add(role);
    closers.add(role::close);
  }

  long storageReads() {
    return services.stream()
        .mapToLong(role -> role instanceof StorageServer storage ? storage.readCount() : 0).sum();
  }

  void transferWalLeadership() {
    walServer().ifPresent(WalServer::transferLeadership);
  }

  Optional<String> readinessBlocker() {
    return passwordWarmUp.readinessBlocker().or(() -> walServer().flatMap(WalServer::readinessBlocker))
        .or(storeBlocker).or(colocation::readinessBlocker);
  }

  private Optional<WalServer> walServer() {
    return services.stream().filter(WalServer.class::isInstance).map(WalServer.class::cast).findFirst();
  }

  RefusalCounters refusals() {
    return refusals;
  }

  List<MeterBinder> metrics() {
    return metrics;
  }

  List<String> problems() {
    return services.stream().flatMap(role -> role.problems().stream()).toList();
  }

  @Override
  public void close() {
    closers.reversed().forEach(Runnable::run);
  }
}
