package io.pika.node.control;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.rate.Backoff;
import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.CompareOrder;
import io.pika.core.rpc.HeartbeatReply;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.RegisterReply;
import io.pika.core.rpc.RegisterRequest;
import io.pika.core.rpc.Seen;
import io.pika.core.rpc.SlotsAsked;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.ServerlessCodec;
import io.pika.node.control.lease.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node a member of its cluster: registers once after the start and whenever the manager has forgotten
 * the node, then sends heartbeats that renew the lease. One thread; never gives up while the process runs.
 * Not a virtual one, like all that wake by the clock in an idle node: to wake that takes two other threads.
 */
public final class Membership implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
  private static final Backoff RETRY_MS = new Backoff(200, 5_000);
  private static final long SHORTEST_PATIENCE_MS = 500;
  /** A longer wait would leave no time to renew the lease at another manager. */
  private static final long MAX_PATIENCE_EXTENSION_MS = 1_000;
  private static final long STOPPING_HEARTBEAT_MS = 250;

  /** What the node tells about itself each time. */
  public interface Facts {
    NodeReport report();

    /** The topology version that the node serves by and has on its disk. */
    long durableTopologyVersion();

    /** See {@link SlotSweeper#sweptVersion}. */
    long sweptVersion();

    /** The newest topology that it has. */
    Seen seen();

    /** Dropped tables of which no data is left here. */
    Collection<Integer> purgedTables();

    /** Slots that nobody serves, since the node has let go of them and knows no other leader yet. */
    List<SlotsAsked> letGo();

    /** Whether any table of the cluster has. */
    boolean hasFollowers();
  }

  private final ManagerClient manager;
  private final NodeAddress address;
  private final IdentityKeeper keeper;
  private final Lease lease;
  private final Facts facts;
  private final long startedAtMs;
  private final LongSupplier nanoTime;
  private final CountDownLatch stop = new CountDownLatch(1);
  private final HeartbeatPace pace = new HeartbeatPace();
  private final Semaphore news = new Semaphore(0);
  private final Semaphore urgent = new Semaphore(0);
  private final Lifecycle lifecycle = new Lifecycle(this::heartbeatNow);
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  /** When the last heartbeat began. */
  private volatile long beganNanos;
  private volatile int heartbeatMs = 1_000;
  /** Until the next heartbeat, after one that was answered. */
  private volatile long pauseMs = heartbeatMs;
  private volatile boolean registered;
  private volatile boolean isInManagerProcess;
  private volatile long announcedVersion;
  private volatile Consumer<Set<WorkKind>> expeditedWork = _ -> {};
  private volatile Consumer<HeartbeatRequest.Builder> roleStatus = heartbeat -> {};
  private volatile Consumer<Map<Integer, Long>> comparing = orders -> {};
  private volatile Consumer<Map<Integer, Integer>> walTransfers = _ -> {};
  private volatile @Nullable String trouble = "not registered with a manager yet";
  private @Nullable Thread thread;

  /**
   * @param facts asked before each heartbeat, on this object's thread
   * @param nanoTime monotonic, the one the lease counts on
   */
  public Membership(ManagerClient manager, NodeAddress address, IdentityKeeper keeper, Lease lease,
      Facts facts, long startedAtMs, LongSupplier nanoTime) {
    this.manager = manager;
    this.address = address;
    this.keeper = keeper;
    this.lease = lease;
    this.facts = facts;
    this.startedAtMs = startedAtMs;
    this.nanoTime = nanoTime;
    this.beganNanos = nanoTime.getAsLong();
  }

  /**
   * Registers once, on the caller's thread. Afterwards the identity is on disk and the lease has begun.
   *
   * @param acceptRestore also with a manager that has lost what this node knows
   * @return if it has: the first id of a table that does not mean the same to both; else 0
   */
  int register(boolean acceptRestore) throws ManagerRefusal, ManagerUnreachable {
    NodeIdentity identity = keeper.identity();
    long sentAt = nanoTime.getAsLong();
    RegisterReply reply = manager.register(RegisterRequest.newBuilder().setClusterId(identity.clusterId())
        .setNodeId(identity.nodeId()).setStoreId(identity.storeId()).setHost(address.host())
        .setClientPort(address.clientPort()).setTlsPort(address.tlsPort()).setPeerPort(address.peerPort())
        .setAdminPort(address.adminPort())
        .setSoftwareVersion(address.softwareVersion()).setZone(address.zone()).setStartedAtMs(startedAtMs)
        .setSeen(seen()).setAcceptRestore(acceptRestore).setProfile(ServerlessCodec.encode(address.profile()))
        .setMinFeatureLevel(FeatureLevel.MIN).setMaxFeatureLevel(FeatureLevel.MAX).build());
    if (reply.getFeatureLevel() < FeatureLevel.SERVERLESS && !isClassic()) {
      throw new ManagerRefusal("the manager at " + manager.address()
          + " is too old for roles other than data, and has registered this"
          + " process as data node " + reply.getNodeId()
          + "; upgrade the cluster and run ./pika upgrade finalize first");
    }
    keep(identity, reply);
    heartbeatMs = Math.max(10, reply.getHeartbeatMs());
    pauseMs = heartbeatMs;
    lease.registeredAt(reply.getTopologyVersion());
    lease.extend(sentAt, reply.getLeaseMs(), reply.getBackedMs());
    registered = true;
    lifecycle.registered();
    trouble = null;
    LOG.info("registered as node {} of cluster {} with the manager at {}", reply.getNodeId(),
        reply.getClusterId(),
        manager.address());
    return reply.getFirstLostTable();
  }

  private boolean isClassic() { return address.profile().roles().equals(NodeProfile.CLASSIC.roles()); }

  /** In a cluster, a compute node's silence is what fails its tables over. */
  private boolean mayRest() {
    return isInManagerProcess || !address.profile().roles().contains(NodeRole.COMPUTE);
  }

  void runInManagerProcess() {
    isInManagerProcess = true;
  }

  void reporting(Consumer<HeartbeatRequest.Builder> status) {
    roleStatus = roleStatus.andThen(status);
  }

  /** Goes with every call to the manager. */
  Seen seen() {
    return facts.seen();
  }

  private void keep(NodeIdentity identity, RegisterReply reply) throws ManagerRefusal, ManagerUnreachable {
    if (identity.isRegistered()
        && (identity.nodeId() != reply.getNodeId() || !identity.clusterId().equals(reply.getClusterId()))) {
      throw new ManagerRefusal("this directory belongs to node " + identity.nodeId() + " of cluster "
          + identity.clusterId() + ", but the manager at " + manager.address()
          + " registered it as node "
          + reply.getNodeId() + " of cluster " + reply.getClusterId());
    }
    if (!identity.isRegistered()) {
      try {
        keeper.keep(reply.getClusterId(), reply.getNodeId());
      } catch (IOException failure) {
        throw new ManagerUnreachable("the node id could not be written to disk: " + failure.getMessage(),
            failure);
      }
    }
  }

  public synchronized void start() {
    if (thread == null) {
      thread = Thread.ofPlatform().daemon().name("membership").start(this::run);
    }
  }

  /** Whether the manager has taken the node in since the process started. */
  public boolean isRegistered() {
    return registered;
  }

  /** The newest topology version that the manager has spoken of. */
  long announcedVersion() {
    return announcedVersion;
  }

  /** Whether it leaves heartbeats out, see {@link HeartbeatPace}. */
  boolean isResting() {
    return pauseMs > heartbeatMs && trouble == null;
  }

  /** Why heartbeats do not get through, or null when they do. */
  public @Nullable String trouble() {
    return trouble;
  }

  /** The topology has changed: a node that rests says at once that it has heard. Any thread. */
  void wake() {
    news.release();
  }

  /** Sends the next heartbeat without the usual pause. Any thread. */
  void heartbeatNow() {
    urgent.release();
    news.release();
  }

  /** Sends the next heartbeat after a gap from the last one and a delay from now, unless it is due earlier. Any thread. */
  void heartbeatAfter(long gapMs, long delayMs) {
    long waitMs = Math.max(delayMs, gapMs - TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - beganNanos));
    if (waitMs <= 0) {
      heartbeatNow();
    } else if (waitMs < heartbeatMs && isScheduled.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(waitMs, TimeUnit.MILLISECONDS, Runnable::run).execute(() -> {
        isScheduled.set(false);
        heartbeatNow();
      });
    }
  }

  Lifecycle lifecycle() {
    return lifecycle;
  }

  private void run() {
    long retryMs = RETRY_MS.first();
    try {
      while (stop.getCount() > 0) {
        news.drainPermits();
        urgent.drainPermits();
        boolean answered = speak();
        if (!answered) {
          lifecycle.unanswered();
        }
        retryMs = answered ? RETRY_MS.first() : RETRY_MS.next(retryMs);
        if (lifecycle.isStopping()) {
          boolean _ = urgent.tryAcquire(Math.min(heartbeatMs, STOPPING_HEARTBEAT_MS), TimeUnit.MILLISECONDS);
        } else if (isResting()) {
          boolean _ = news.tryAcquire(pauseMs, TimeUnit.MILLISECONDS);
        } else {
          boolean _ = urgent.tryAcquire(
              answered ? heartbeatMs : Math.min(retryMs, registered ? heartbeatMs : retryMs),
              TimeUnit.MILLISECONDS);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether it was answered. */
  private boolean speak() {
    try {
      return registered ? beat() : tryToRegister();
    } catch (RuntimeException | OutOfMemoryError failure) {
      LOG.debug("A heartbeat failed", failure);
      report("no heartbeat could be sent: " + failure);
      return false;
    }
  }

  private boolean tryToRegister() {
    try {
      register(false);
      return true;
    } catch (ManagerRefusal | ManagerUnreachable failure) {
      report(failure.getMessage());
      return false;
    }
  }

  void comparing(Consumer<Map<Integer, Long>> orders) {
    comparing = orders;
  }

  void onExpeditedWork(Consumer<Set<WorkKind>> listener) {
    expeditedWork = listener;
  }

  void onWalTransfers(Consumer<Map<Integer, Integer>> listener) {
    walTransfers = listener;
  }

  private boolean beat() {
    long sentAt = nanoTime.getAsLong();
    beganNanos = sentAt;
    try {
      HeartbeatRequest sent = heartbeat();
      HeartbeatReply reply = manager.heartbeat(sent, heartbeatTimeout(sent.getTimeoutExtensionMs()));
      lease.extend(sentAt, reply.getLeaseMs(), reply.getBackedMs());
      announcedVersion = reply.getTopologyVersion();
      lifecycle.answered(sent, reply.getWaitFor());
      pauseMs = pace.after(sent, heartbeatMs, reply.getLeaseMs(),
          mayRest() && !facts.hasFollowers() && announcedVersion == sent.getAppliedVersion());
      walTransfers.accept(reply.getWalTransfersMap());
      expeditedWork.accept(reply.getExpeditedWorkList().stream().flatMap(word -> WorkKind.of(word).stream())
          .collect(Collectors.toSet()));
      comparing.accept(reply.getCompareList().stream()
          .collect(Collectors.toMap(CompareOrder::getTable, CompareOrder::getNumber)));
      if (trouble != null) {
        LOG.info("the manager at {} is reachable again", manager.address());
        trouble = null;
      }
      return true;
    } catch (ManagerRefusal refusal) {
      lease.drop();
      lifecycle.refused();
      registered = false;
      report(refusal.getMessage());
      return false;
    } catch (ManagerUnreachable failure) {
      report(failure.getMessage());
      return false;
    }
  }

  /** Under overload every reply may be late, and a new stream for each heartbeat would add to the load. */
  private Duration heartbeatTimeout(long extensionMs) {
    return Duration.ofMillis(Math.max(SHORTEST_PATIENCE_MS, 2L * heartbeatMs)
        + (extensionMs >= TimeoutClock.OVERLOAD_MS
            ? extensionMs / 2
            : Math.min(extensionMs, MAX_PATIENCE_EXTENSION_MS)));
  }

  /** Says the same thing once, not with every heartbeat, and nothing of what fails because this is closed. */
  private void report(@Nullable String message) {
    if (message != null && !message.equals(trouble) && stop.getCount() > 0) {
      LOG.warn("{}", message);
    }
    trouble = message;
  }

  private HeartbeatRequest heartbeat() {
    NodeIdentity identity = keeper.identity();
    // First: what is said of replicas is by this version or a later one.
    long version = facts.durableTopologyVersion();
    NodeReport report = facts.report();
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder().setMaxFeatureLevel(FeatureLevel.MAX)
        .setTimeoutExtensionMs((int) TimeoutClock.system().extensionMs());
    roleStatus.accept(heartbeat);
    lifecycle.report(heartbeat);
    String troubles = Stream.of(report.trouble(), heartbeat.getTrouble()).filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
    return heartbeat.setClusterId(identity.clusterId()).setNodeId(identity.nodeId())
        .setStoreId(identity.storeId()).setAppliedVersion(version).setSeen(seen())
        .setSweptVersion(facts.sweptVersion()).setKeys(report.keys())
        .setDiskUsedBytes(report.diskUsedBytes()).setDiskFreeBytes(report.diskFreeBytes())
        .setMemoryUsedBytes(report.memoryUsedBytes()).setOperations(report.operations())
        .setConnections(report.connections()).setStartedAtMs(startedAtMs).setTrouble(troubles)
        .addAllReplicas(report.replicas()).setLoad(report.load()).addAllSizes(report.sizes())
        .addAllLetGo(facts.letGo()).setServes(report.serves())
        .addAllPurgedTables(facts.purgedTables()).build();
  }

  @Override
  public synchronized void close() {
    stop.countDown();
    if (thread != null) {
      thread.interrupt();
    }
  }
}
