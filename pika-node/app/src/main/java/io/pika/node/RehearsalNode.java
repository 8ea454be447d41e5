package io.pika.node;

import io.pika.core.model.ClusterConfig;
import io.pika.core.process.LocalFiles;
import io.pika.core.settings.Settings;
import io.pika.core.topology.Topology;
import io.pika.node.compute.Admission;
import io.pika.node.compute.CommitQueues;
import io.pika.node.compute.ComputeNode;
import io.pika.node.compute.ComputeParts;
import io.pika.node.compute.SampleReads;
import io.pika.node.compute.ScratchDirectory;
import io.pika.node.compute.capacity.CapacityUnit;
import io.pika.node.compute.capacity.NodeCapacity;
import io.pika.node.compute.capacity.ThreadCpu;
import io.pika.node.compute.capacity.Throttle;
import io.pika.node.compute.standby.Standbys;
import io.pika.node.control.Attachments;
import io.pika.node.control.lease.Lease;
import io.pika.node.control.lease.PeerLeaseGrants;
import io.pika.node.encryption.EncryptingWal;
import io.pika.node.encryption.ManagerKeys;
import io.pika.node.engine.Engine;
import io.pika.node.engine.executor.DiskReaders;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.executor.Workers;
import io.pika.node.rehearsal.IdleCores;
import io.pika.node.rehearsal.Rehearsal;
import io.pika.node.rehearsal.SampleClients;
import io.pika.node.rehearsal.SampleManager;
import io.pika.node.rehearsal.SampleWal;
import io.pika.node.server.NodeServer;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.server.stats.ProcessMemory;
import io.pika.node.settings.NodeSettings;
import io.pika.node.storage.TableReads;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreOptions;
import io.pika.proxy.peer.ClusterSecret;
import io.pika.proxy.peer.PeerOptions;
import io.pika.proxy.peer.PeerPool;
import io.pika.proxy.peer.PeerServer;
import io.pika.proxy.peer.PeerTransport;
import io.pika.proxy.peer.SystemTimer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires the sandbox of a {@link Rehearsal}: a second compute node inside the process, from its peer port to the encryption of its appends.
 * It runs the classes of the real node but shares no object with it, so it leaves only compiled code behind.
 */
final class RehearsalNode implements Rehearsal.Sandbox {
  private static final Logger LOG = LoggerFactory.getLogger(RehearsalNode.class);
  private static final int SELF = SampleManager.NODE;
  /** Holds all that one activation reads and writes, because the sample storage does not get the writes. */
  private static final long CACHE_BYTES = 24 << 20;
  private static final int WORKER_QUEUE = 64;
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);
  private static final long STOP_MS = 2_000;
  /** Each call of the real servers costs them CPU time, and the WAL a raft entry. */
  private static final int STEPS_PER_CALL = 10;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final Clock clock = Clock.systemUTC();
  private final SecureRandom random = new SecureRandom();
  private final Admission admission = new Admission();
  private final CommitQueues commits = new CommitQueues(System::nanoTime, COMMIT_TIMEOUT);
  private final Runnable callServers;
  private final SampleClients clients;
  private long steps;

  /**
   * Starts the rehearsal of a pool process.
   *
   * @param callServers rehearses the clients of the manager, the WAL and the storage servers, which the sandbox replaces
   */
  static Rehearsal start(Settings settings, ComputeParts real, Runnable callServers) {
    ProcessMemory memory = new ProcessMemory();
    Path directory = ScratchDirectory.pathIn(settings.get(NodeSettings.DIR)).resolve("rehearsal");
    Rehearsal rehearsal = new Rehearsal(
        new Rehearsal.Host(real.self(), real.topology(), new IdleCores(), () -> {
          memory.shrinkHeap();
          memory.trimNativeHeap();
        }), () -> new RehearsalNode(settings, real.topology().config(), directory, callServers),
        settings.get(NodeSettings.COMPUTE_REHEARSAL));
    rehearsal.start();
    return rehearsal;
  }

  RehearsalNode(Settings settings, ClusterConfig config, Path directory, Runnable callServers)
      throws IOException, InterruptedException {
    this.callServers = callServers;
    try {
      SampleManager manager = new SampleManager(config);
      SlotExecutor executor = openStore(settings, directory);
      PeerTransport transport = PeerTransport.start(1, "rehearsal-loop", settings.get(NodeSettings.IO_URING));
      opened
          .push(() -> transport.group().shutdownGracefully(0, STOP_MS, TimeUnit.MILLISECONDS).await(STOP_MS));
      this.clients = new SampleClients(manager, serve(manager, executor, transport, directory));
    } catch (IOException | InterruptedException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private SlotExecutor openStore(Settings settings, Path directory) {
    opened.push(() -> LocalFiles.deleteTree(directory));
    Store store = Store.openRemote(directory,
        StoreOptions.forCompute(ProcessMemory.shares(settings), CACHE_BYTES), clock);
    opened.push(store::abandon);
    return new SlotExecutor(store, admission, commits, closing(new Workers("rehearsal", 1, WORKER_QUEUE)),
        closing(new DiskReaders()));
  }

  /** The port is on the loopback interface, and nobody else has its secret. Returns the connections to it. */
  private PeerPool serve(SampleManager manager, SlotExecutor executor, PeerTransport transport,
      Path directory)
      throws IOException, InterruptedException {
    Topology topology = manager.topology();
    byte[] key = new byte[ClusterSecret.MIN_BYTES];
    random.nextBytes(key);
    ClusterSecret secret = new ClusterSecret(key);
    SystemTimer timer = closing(new SystemTimer());
    PeerPool peers = closing(
        new PeerPool(SELF, topology, secret, PeerOptions.DEFAULTS, transport, timer, random));
    // With settings of its own, because the server registers listeners on them.
    NodeServer server = closing(new NodeServer(new ServerParts(SELF, Settings.of(NodeSettings.SPEC), topology,
        admission, Engine.of(executor), transport, peers, timer, clock, System::nanoTime, random,
        (_, _, _) -> new Attachments.Outcome.Refused("the sample table has no users or functions"))));
    NodeCapacity capacity = new NodeCapacity(
        new NodeCapacity.Options(SELF, new CapacityUnit(1, CACHE_BYTES), 1, 0), executor.store().pageCaches(),
        new ThreadCpu(), System::nanoTime);
    capacity.follow(topology);
    PeerLeaseGrants grants = new PeerLeaseGrants(new Lease(System::nanoTime), System::nanoTime);
    PeerServer port = closing(new PeerServer(SELF, secret, PeerOptions.DEFAULTS, transport, timer, random,
        new Throttle(server.peerService(grants), capacity, timer), RefusedStream::new));
    manager.register(port.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    startCompute(manager, executor, server, directory);
    return peers;
  }

  private void startCompute(SampleManager manager, SlotExecutor executor, NodeServer server, Path directory) {
    SampleReads reads = new SampleReads(SampleClients.STORED_KEYS);
    TableReads.Source storage = (_, _) -> reads;
    ManagerKeys keys = ManagerKeys.withDummyKey(manager.topology());
    Standbys standbys = new Standbys(executor.store(), storage, _ -> {
      throw new UnsupportedOperationException("the sample table has no readers");
    });
    ComputeParts parts = new ComputeParts(SELF, manager.topology(), executor.store(), executor, admission,
        commits, _ -> new EncryptingWal(new SampleWal(), keys, directory), storage, standbys, manager,
        server::activity, server::idleWaits, server.pubSub()::isPublishing, server::isReplying, () -> 0,
        clock);
    closing(new ComputeNode(parts, List.of(), () -> LOG.debug("the sample table has failed"))).start();
  }

  @Override
  public void step() throws IOException, InterruptedException {
    clients.step();
    if (++steps % STEPS_PER_CALL == 0) {
      callServers.run();
    }
  }

  private <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }

  @Override
  public void close() {
    while (!opened.isEmpty()) {
      try {
        opened.pop().close();
      } catch (Exception failure) {
        LOG.warn("cannot close the warm-up workload", failure);
      }
    }
  }
}
