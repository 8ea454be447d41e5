package io.pika.node.control;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.Seen;
import io.pika.core.rpc.SlotLoadAnswer;
import io.pika.core.rpc.SlotLoadOrder;
import io.pika.core.rpc.SlotsAsked;
import io.pika.core.rpc.TopologyOffer;
import io.pika.core.topology.Topology;
import io.pika.node.control.barrier.ManagerBarrier;
import io.pika.node.control.barrier.TopologyBarrier;
import io.pika.node.control.lease.EpochFences;
import io.pika.node.control.lease.Lease;
import io.pika.node.control.lease.PeerLeaseGrants;
import io.pika.node.control.reshard.ReshardCommands;
import io.pika.node.control.restore.TopologyOffers;
import io.pika.node.encryption.KeyCalls;
import io.pika.node.quota.UsageReporter;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything between the node and its manager, wired together: membership and lease, topology and its copy on disk,
 * the data of dropped tables and of slots that are elsewhere now. Works without a manager from the topology on disk; without that, waits for one.
 */
public final class ControlPlane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);
  private static final Duration RETRY = Duration.ofSeconds(1);
  /** A heartbeat reports on every awake table, so early ones are further apart with more tables. */
  private static final int TABLES_PER_PAUSE_MS = 4;
  private static final int FEW_TABLES = 200;
  /** A client waits for a wake, so the early heartbeat lets it finish. */
  private static final int WAKE_MS = 100;

  private final Topology topology;
  private final ManagerClient manager;
  private final Membership membership;
  private final TopologyKeeper keeper;
  private final TopologyFollower follower;
  private final Attachments attachments;
  private final TopologyBarrier barrier;
  private final ControlStream orders;
  private final TableSweeper sweeper;
  private final SlotSweeper slotSweeper;
  private final Supplier<NodeReport> report;
  private final IdentityKeeper identity;
  private final EpochFences promises;
  private final TableData data;
  private final PeerLeaseGrants backing;
  private boolean discardsReplicatedTables;

  /** @param nanoTime monotonic; {@code lease} counts on the same one */
  public ControlPlane(ManagerClient manager, NodeAddress address, IdentityKeeper identity, Topology topology,
      TopologyCache cache, TableData data, Positions positions, EpochFences promises, Lease lease,
      Supplier<NodeReport> report,
      long startedAtMs,
      LongSupplier nanoTime) {
    this.topology = topology;
    this.manager = manager;
    this.report = report;
    this.identity = identity;
    this.promises = promises;
    this.data = data;
    // The manager revokes backing at data nodes only. Other nodes get a lease that is never held, so they back nobody.
    this.backing = new PeerLeaseGrants(
        address.profile().roles().contains(NodeRole.DATA) ? lease : new Lease(nanoTime), nanoTime);
    this.keeper = new TopologyKeeper(topology, cache);
    this.sweeper = new TableSweeper(topology, data);
    this.slotSweeper = new SlotSweeper(topology, keeper::durableVersion, () -> identity.identity().nodeId(),
        promises, data);
    this.membership = new Membership(manager, address, identity, lease, new Facts(), startedAtMs, nanoTime);
    membership.reporting(heartbeat -> heartbeat.setMaxHeapBytes(Runtime.getRuntime().maxMemory()));
    this.barrier = address.profile().roles().contains(NodeRole.COMPUTE)
        ? TopologyBarrier.NONE
        : new ManagerBarrier(topology, () -> manager.topologyVersion(identity.identity().clusterId()));
    this.attachments = new ManagerAttachments(manager, identity, topology, keeper::seen, nanoTime);
    this.orders = new ControlStream(manager, membership, identity, positions, backing, startedAtMs);
    this.follower = new TopologyFollower(manager, membership, identity, topology, keeper, () -> {
      sweeper.dropUnknown();
      slotSweeper.upToDate();
    });
  }

  /**
   * Returns when the node knows a topology: at once with the one on disk, else as soon as a manager has sent one.
   *
   * @param acceptRestore waits for a manager, and follows it although it has lost what this node knows: that is deleted
   * @throws ManagerRefusal the manager was reached and will never take this node in
   * @throws IOException what is lost cannot be deleted
   */
  public void start(boolean acceptRestore) throws ManagerRefusal, IOException, InterruptedException {
    int firstLostTable = register(acceptRestore);
    if (firstLostTable > 0) {
      protectReplicatedTables(firstLostTable);
      giveUp(firstLostTable);
    }
    boolean known = firstLostTable == 0 && keeper.load();
    manager.whenRestoring(
        new TopologyOffers(this::offerHeader, () -> TopologyCache.chunks(keeper.snapshot()))::start);
    CountDownLatch first = new CountDownLatch(1);
    topology.listen(change -> first.countDown());
    topology.listen(change -> membership.wake());
    topology.listen(sweeper);
    topology.listen(slotSweeper);
    sweeper.start();
    slotSweeper.start();
    membership.start();
    orders.start();
    follower.start();
    if (!known) {
      first.await();
    }
  }

  private TopologyOffer offerHeader() {
    NodeIdentity self = identity.identity();
    return TopologyOffer.newBuilder().setClusterId(self.clusterId()).setNodeId(self.nodeId())
        .setStoreId(self.storeId()).setSeen(keeper.seen()).build();
  }

  /** See {@link Membership#register}; 0 also where the topology on disk has to do. */
  private int register(boolean acceptRestore) throws ManagerRefusal, InterruptedException {
    long onDisk = keeper.seen().getVersion();
    while (true) {
      try {
        return membership.register(acceptRestore);
      } catch (ManagerUnreachable unreachable) {
        if (onDisk > 0 && !acceptRestore) {
          LOG.warn("{}; starting with the topology on disk, version {}", unreachable.getMessage(), onDisk);
          return 0;
        }
        LOG.warn("{}; this node {} and waits for the manager", unreachable.getMessage(),
            onDisk > 0 ? "was started with --accept-restored-manager" : "has no topology on disk");
        Thread.sleep(RETRY);
      }
    }
  }

  /** Lets an accepted restore delete tables with several replicas too. Call it before the start. */
  public void discardReplicatedTables() {
    discardsReplicatedTables = true;
  }

  /** They are not served without a manager, so the operator cannot have copied them out. */
  private void protectReplicatedTables(int firstLostTable) throws ManagerRefusal {
    Set<Integer> stored = data.tables();
    List<String> names = keeper.replicatedTablesOnDisk().stream()
        .filter(table -> table.id() >= firstLostTable && table.state() != TableState.DROPPING
            && stored.contains(table.id()))
        .map(Table::name).sorted().toList();
    if (!names.isEmpty() && !discardsReplicatedTables) {
      throw new ManagerRefusal("the restored manager does not know the replicated tables " + names
          + "; nothing was deleted. Restore a newer copy of the manager, or add"
          + " --discard-replicated-tables to delete them");
    }
  }

  /** The topology last: after a crash in between, the manager still refuses this node. */
  private void giveUp(int firstLostTable) throws IOException {
    for (int table : List.copyOf(data.tables())) {
      if (table >= firstLostTable) {
        data.drop(table);
        LOG.warn("deleted the data of table {}, which the restored manager has lost", table);
      }
    }
    keeper.forget();
  }

  /** Who ends the process when the manager says so; to be named before the start. */
  public void ending(Consumer<Ending> end) {
    orders.ending(end);
  }

  /**
   * From now on this node serves slots, and may be told to hand them over, or to make more of them.
   *
   * @param compare hears with each heartbeat of which tables the replicas are to be compared: the numbers of the orders, by table
   */
  public void serving(LeadershipTransfer handOver, SlotSplits twins, Consumer<Map<Integer, Long>> compare) {
    orders.serving(handOver, twins);
    membership.comparing(compare);
    membership.heartbeatNow();
  }

  public Lifecycle lifecycle() {
    return membership.lifecycle();
  }

  /** From now on people can ask. */
  public void answering(Questions questions) {
    orders.answering(questions);
  }

  /** The source is called on one thread. */
  public void reportLoads(Function<SlotLoadOrder, SlotLoadAnswer> source) {
    orders.reportLoads(source);
  }

  public void serveBackups(BackupCommands service) {
    orders.serveBackups(service);
  }

  public void serveReshards(ReshardCommands service) {
    orders.serveReshards(service);
  }

  /** What other leaders are told that ask this node to back them. */
  public PeerLeaseGrants backing() {
    return backing;
  }

  /** @param status adds the status of this node's roles to each heartbeat */
  public void reporting(Consumer<HeartbeatRequest.Builder> status) {
    membership.reporting(status);
  }

  /** The listener hears with each heartbeat for which background work an operator prefers speed. It must not block. */
  public void onExpeditedWork(Consumer<Set<WorkKind>> listener) {
    membership.onExpeditedWork(listener);
  }

  /** The listener hears with each heartbeat which WAL groups should get which other leader. It must not block. */
  public void onWalTransfers(Consumer<Map<Integer, Integer>> listener) {
    membership.onWalTransfers(listener);
  }

  /**
   * The manager then expects no regular heartbeats from a compute node. And a heartbeat needs no network, so it confirms each change of
   * the topology early: jobs such as a branch wait for that twice.
   */
  public void runInManagerProcess() {
    membership.runInManagerProcess();
    keeper.whenDurable(
        change -> membership.heartbeatAfter((topology.tables().size() - FEW_TABLES) / TABLES_PER_PAUSE_MS,
            change.tables().stream().anyMatch(ControlPlane::mayBeWaking) ? WAKE_MS : 0));
  }

  private static boolean mayBeWaking(Table table) {
    Serverless serverless = table.serverless();
    return serverless != null
        && (serverless.phase() == Serverless.Phase.WAKING || serverless.phase() == Serverless.Phase.ACTIVE);
  }

  /** Does not wait for it. */
  public void heartbeatNow() {
    membership.heartbeatNow();
  }

  public ActivationCalls activation() {
    return new ActivationCalls(manager, identity, membership::seen);
  }

  public KeyCalls keys() {
    return new KeyClient(manager);
  }

  /** What a registered compute node presents to WAL and storage servers. It changes with the node's assignments. */
  public String computeCredential() {
    return manager.credential();
  }

  /** The key of a registered compute node's peer handshakes. */
  public byte[] computePeerKey() {
    return manager.peerKey();
  }

  public UsageReporter.Manager usage() {
    return new UsageCalls(manager, identity);
  }

  public Attachments attachments() {
    return attachments;
  }

  public TopologyBarrier barrier() {
    return barrier;
  }

  /** What an operator should know, one sentence each; empty when all is well. */
  public List<String> troubles() {
    return Stream.of(membership.trouble(), keeper.trouble()).filter(Objects::nonNull).toList();
  }

  /** Of the topology that a restart would find. */
  public long durableVersion() {
    return keeper.durableVersion();
  }

  /** Slots with data that were deleted because other nodes have them now, since the start. */
  public long deletedSlots() {
    return slotSweeper.deleted();
  }

  public boolean isRegistered() { return membership.isRegistered(); }

  private final class Facts implements Membership.Facts {
    @Override
    public NodeReport report() {
      return report.get();
    }

    @Override
    public long durableTopologyVersion() {
      return keeper.durableVersion();
    }

    @Override
    public long sweptVersion() {
      return slotSweeper.sweptVersion();
    }

    @Override
    public Seen seen() {
      return keeper.seen();
    }

    @Override
    public Collection<Integer> purgedTables() {
      return sweeper.purged();
    }

    @Override
    public List<SlotsAsked> letGo() {
      return promises.leaderless(topology, identity.identity().nodeId());
    }

    @Override
    public boolean hasFollowers() {
      return !topology.replicatedTables().isEmpty();
    }
  }

  @Override
  public void close() {
    orders.close();
    follower.close();
    membership.close();
    manager.close();
    try {
      sweeper.close();
      slotSweeper.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
