package io.pika.manager.control;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.rpc.ComputeReport;
import io.pika.manager.control.provision.Provisioner;
import io.pika.manager.plan.Observations;
import io.pika.manager.plan.Observed;
import io.pika.manager.plan.TwinsSaid;
import io.pika.manager.plan.TwinsWanted;
import io.pika.manager.plan.scaling.PoolDemand;
import io.pika.manager.plan.serverless.ComputePlanner;
import io.pika.manager.plan.serverless.IdleTenants;
import io.pika.manager.plan.serverless.LayoutPlanner;
import io.pika.manager.plan.serverless.NodeStatus;
import io.pika.manager.plan.serverless.ServerBalancer;
import io.pika.manager.plan.serverless.SharingOptions;
import io.pika.manager.plan.serverless.StoragePlanner;
import io.pika.manager.plan.serverless.WalMode;
import io.pika.manager.plan.serverless.WalPlanner;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.ComputePool;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the serverless planners to one term's observations. Public methods are thread-safe; the controller's loop calls the rest. */
public final class ServerlessControl {
  public static final String ABSENT = "this cluster runs without serverless tables, which a tenant's databases are;"
      + " its operator can start it with ./pika up --serverless";

  private static final Logger LOG = LoggerFactory.getLogger(ServerlessControl.class);

  private final ClusterState state;
  private final Options options;
  private final FailureDetector detector;
  private final ComputePlanner compute;
  private final WalPlanner wal;
  private final StoragePlanner storage;
  private final ServerBalancer balancer;
  private final PoolSizer sizer;
  private final IdleTenants idleTenants;
  private final LongAdder evictions = new LongAdder();
  private final Map<ComputePolicy.Promotion, Long> promotions = new ConcurrentHashMap<>();
  private final ComputeReports computeReports;
  private final LayoutControl layouts;
  private final SizePromotions sizePromotions;
  private final ViewUses views = new ViewUses();
  /** By table: when it entered its phase or first failed to wake. A new term starts the times again. */
  private final Map<Integer, Long> phaseSinceMs = new HashMap<>();
  /** By table that was changed while suspended: its version before that. */
  private final Map<Integer, Long> suspendedVersions = new ConcurrentHashMap<>();

  /**
   * The manager's settings for serverless tables.
   *
   * @param poolSize idle compute nodes to keep
   */
  public record Options(PoolDemand.Bounds poolSize, int maxComputeNodes, int walGroups, WalMode walMode,
      Duration computeTimeout,
      Duration heartbeat, Provisioner provisioner, SharingOptions sharing) {
    public static final Options DEFAULT = new Options(PoolDemand.Bounds.fixed(2), 16, 2, WalMode.RAFT,
        Duration.ofMillis(1500),
        Duration.ofMillis(500),
        new Provisioner.None(), SharingOptions.DEDICATED);
  }

  /**
   * A snapshot of the compute pool.
   *
   * @param idle ids of the nodes that can take a table now
   * @param error why the provisioner cannot start processes; empty if it can
   * @param evictions idle tenants that were suspended for a waiting wake in this term
   */
  public record Pool(int target, int max, List<Integer> idle, String error, long evictions) {}

  ServerlessControl(ClusterState state, NodeReports reports, NodeOrders orders, Options options) {
    this.state = state;
    this.options = options;
    this.detector = new FailureDetector(reports, orders, options);
    this.compute = new ComputePlanner(state, this::status, options.sharing());
    this.wal = new WalPlanner(state, this::status);
    this.storage = new StoragePlanner(state, this::status);
    this.balancer = new ServerBalancer(state, this::status);
    this.computeReports = new ComputeReports(state, compute::healthyPool, detector::nowMs);
    this.layouts = new LayoutControl(state, this::status);
    this.idleTenants = new IdleTenants(state, this::status);
    this.sizer = new PoolSizer(state, options, detector::nowMs);
    this.sizePromotions = new SizePromotions(state, reports, this);
  }

  public Pool pool() {
    return new Pool(sizer.poolSize(), options.maxComputeNodes(), compute.idle(),
        options.provisioner().error(), evictions.sum());
  }

  public SharingOptions sharing() {
    return options.sharing();
  }

  /** Promotions of one kind in this term; {@code NONE} counts the demotions. */
  public long promotions(ComputePolicy.Promotion kind) {
    return promotions.getOrDefault(kind, 0L);
  }

  /** Whether the cluster has only classic nodes, so that waiting for a WAL is in vain. */
  public boolean isAbsent() {
    return state.config().walGroups().isEmpty() && !state.nodes().isEmpty()
        && state.nodes().stream().allMatch(node -> node.has(NodeRole.DATA) && !node.has(NodeRole.WAL));
  }

  /** For a new table. */
  public Request.Backends backends() {
    return storage.backendsForNewTable();
  }

  /** A live storage server, preferably one that can use the object store. */
  public Optional<Integer> anyStorageServer() {
    return storage.anyServer();
  }

  /** Also counts the table as waiting for a compute node. */
  public ServerlessRequest.WakeTable wakeRequest(int table) {
    return new ServerlessRequest.WakeTable(table, sizer.requested(table, compute.pool()), sizer.shortage());
  }

  /** Whether a wake that found the pool empty is worth repeating. */
  public boolean expectsRefill() {
    return sizer.expectsRefill() || !compute.unassigned().isEmpty()
        || (sizer.canReplaceNodes() && idleTenants.anyMaySuspend());
  }

  public SizePromotions sizePromotions() {
    return sizePromotions;
  }

  /** Why a promoted tenant would get no node soon, with the remedy. A promotion never takes the last node of max-compute-nodes. */
  Optional<String> promotionObstacle() {
    if (!(options.provisioner() instanceof Provisioner.None)
        && state.assignedNodes().size() + 1 >= options.maxComputeNodes()) {
      return Optional
          .of("max-compute-nodes leaves no room for a dedicated node; send less at once, or raise it");
    }
    return compute.idle().isEmpty() && !sizer.expectsRefill()
        ? Optional.of("no dedicated node is available; send less at once, or add compute nodes to the pool")
        : Optional.empty();
  }

  boolean mayStartNodes() {
    return sizer.mayStartNodes();
  }

  /** Empty if the report is stale or changes nothing durable. */
  public Optional<Request> requestFor(ComputeReport report) {
    Optional<Request> request = computeReports.requestFor(report);
    request.ifPresent(layouts::noteFailure);
    return request;
  }

  public ComputeReports computeReports() {
    return computeReports;
  }

  public ViewUses views() {
    return views;
  }

  public LayoutControl layouts() {
    return layouts;
  }

  /** By WAL group that the node leads, the node that should lead it instead. */
  public Map<Integer, Integer> walTransfersOf(int node) {
    return balancer.transfersOf(node);
  }

  public NodeStatus status(int node) {
    return detector.status(state, node);
  }

  /** A topology version since which a suspended table has had no writer. */
  public long suspendedByVersion(TableRecord table) {
    return suspendedVersions.getOrDefault(table.id(), table.changedVersion());
  }

  /** Thread-safe. */
  void heard(int node) {
    detector.heard(node);
  }

  /** Why a decision cannot be carried out with the nodes that there are. Thread-safe. */
  Optional<Refusal> refusal(Request request, List<Change> changes) {
    return !sharing().hasDedicatedNodes()
        && changes.stream().anyMatch(change -> ComputeClasses.asksForDedicated(state, change))
            ? Optional.of(Refusal.conflict("no_dedicated_compute",
                "a standalone server has no dedicated compute, which readers, several writers and capacity units also need",
                "grow it into a cluster with ./pika up --serverless"))
            : quorumRefusal(request);
  }

  /** A removed node can never return, so one that a WAL group may need is removed only with force. Thread-safe. */
  private Optional<Refusal> quorumRefusal(Request request) {
    if (request instanceof Request.Recorded recorded) {
      return quorumRefusal(recorded.request());
    }
    if (!(request instanceof JobRequest.RemoveNode remove) || remove.loss() == Request.Loss.ACCEPTED) {
      return Optional.empty();
    }
    return wal.dependingOn(remove.node()).map(group -> Refusal.conflict("wal_quorum",
        "WAL group " + group.id() + " has no quorum without node " + remove.node(),
        "start the group's members again first: " + group.members()));
  }

  List<Request> plan(long wallClockMs) {
    detector.tick(state);
    long nowMs = detector.nowMs();
    List<Request> steps = new ArrayList<>(compute.plan(detector.computeTimeoutMs(), wallClockMs,
        table -> nowMs - detector.extensionMs() - phaseSinceMs.computeIfAbsent(table, first -> nowMs)));
    steps.addAll(layouts.plan(supply(), nowMs));
    steps.forEach(layouts::noteFailure);
    steps.forEach(this::log);
    computeReports.forgetEndedAssignments();
    List<Request> repairs = new ArrayList<>(storage.plan());
    wal.plan(options.walGroups(), options.walMode()).ifPresent(repairs::addFirst);
    steps.addAll(repairs.isEmpty() ? balancer.plan(nowMs) : repairs);
    steps.addAll(storage.expiries());
    steps.addAll(sizer.surplus(compute.idle()));
    steps.addAll(evictIdleTenants());
    return steps;
  }

  /** An empty shared node goes first, because nobody notices. */
  private List<Request> evictIdleTenants() {
    int shortfall = sizer.shortfall(compute.unassigned().size());
    List<Request> steps = new ArrayList<>();
    if (shortfall > 0) {
      state.nodes().stream().filter(node -> node.isShared() && state.tenantsOfCompute(node.id()) == 0)
          .limit(shortfall)
          .forEach(node -> steps.add(new PlacementRequest.RemoveCompute(node.id())));
    }
    for (IdleTenants.Holder holder : idleTenants.choose(shortfall - steps.size())) {
      LOG.info("the compute pool is full; suspending {}, idle for {} s",
          holder.tables().stream().map(TableRecord::name).toList(), holder.idleMs() / 1000);
      evictions.increment();
      holder.tables().forEach(table -> steps.add(new ServerlessRequest.SuspendTable(table.id())));
    }
    return steps;
  }

  /** Clients wait for wakes, so those get the first spares. */
  private LayoutPlanner.Supply supply() {
    ComputePool pool = compute.healthyPool();
    return new LayoutPlanner.Supply(
        pool.withSpares(pool.spares().stream().skip(sizer.nodesForWakes()).toList()),
        options.provisioner() instanceof Provisioner.None
            ? OptionalInt.empty()
            : OptionalInt.of(options.maxComputeNodes()));
  }

  private void log(Request step) {
    if (step instanceof PlacementRequest.RemoveCompute remove) {
      log("removing", remove.node());
    } else if (step instanceof PlacementRequest.EndActivation end) {
      TableRecord table = requireNonNull(state.table(end.table()));
      table.ranges().stream().filter(range -> range.epoch() == end.epoch())
          .forEach(range -> log("taking table " + table.name() + " from", range.leader()));
    }
  }

  private void log(String action, int node) {
    NodeStatus status = status(node);
    LOG.warn("{} compute node {}: contact {}, silent for {} ms {}", action, node, status.contact(),
        status.silentMs(), status.heartbeat().getTrouble());
  }

  void provision() {
    sizer.reconcile(compute.idle().size(), layouts.nodesWanted());
  }

  void endTerm() {
    options.provisioner().scaleTo(List.of());
  }

  void beforeApplying(Change change) {
    layouts.beforeApplying(change);
    if (change instanceof Change.TablePut put && put.table().isServerless()) {
      TableRecord before = state.table(put.table().id());
      if (before != null) {
        tableChanged(before.asServerless(), put.table());
        layouts.changed(before, put.table());
        noteSuspension(before, put.table());
        notePromotion("table " + before.name(), before.details().compute(), put.table().details().compute());
        if (before.epoch() != put.table().epoch() && put.table().computeNode() != SlotRange.NO_LEADER) {
          phaseSinceMs.remove(before.id());
          sizer.granted(put.table());
        }
      }
    } else if (change instanceof Change.TenantPut(TenantRecord tenant)) {
      TenantRecord before = Objects.requireNonNullElse(state.tenant(tenant.id()), tenant);
      notePromotion("tenant " + tenant.name(), before.compute(), tenant.compute());
    } else if (change instanceof Change.TableGone gone) {
      suspendedVersions.remove(gone.id());
    } else if (change instanceof Change.NodePut put) {
      if (put.node().has(NodeRole.COMPUTE) && state.node(put.node().id()) == null) {
        sizer.registered();
      }
    } else if (change instanceof Change.NodeGone gone) {
      NodeRecord node = state.node(gone.id());
      if (node != null && node.has(NodeRole.COMPUTE)) {
        sizer.removed(node);
      }
    }
  }

  private void notePromotion(String subject, ComputePolicy before, ComputePolicy after) {
    if (before.promotion() != after.promotion()) {
      promotions.merge(after.promotion(), 1L, Long::sum);
      LOG.info("{} {}", subject, switch (after.promotion()) {
        case NONE -> "is no longer promoted";
        case LOAD -> "is busy or has sent a large request, and is promoted to dedicated compute";
        case CRASH -> "may have crashed a shared node, and is isolated on dedicated compute";
      });
    }
  }

  private void noteSuspension(TableRecord before, TableRecord after) {
    if (before.asServerless().phase() == Serverless.Phase.SUSPENDED && before.epoch() == after.epoch()) {
      suspendedVersions.putIfAbsent(before.id(), before.changedVersion());
    } else {
      suspendedVersions.remove(before.id());
    }
  }

  private void tableChanged(Serverless before, TableRecord table) {
    Serverless after = table.asServerless();
    String error = after.activation().error();
    if (before.phase() != after.phase() || before.activation().error().isEmpty() != error.isEmpty()) {
      phaseSinceMs.remove(table.id());
      LOG.info("table {} is {} (epoch {}, compute node {}) {}", table.name(), after.phase(), table.epoch(),
          table.computeNode(), error);
    }
    if (!before.storage().equals(after.storage())) {
      LOG.info("table {} moves from storage server {} to {}", table.name(), before.storage().node(),
          after.storage().node());
    }
  }

  /** Adds the failure detector's verdicts to what the job planner sees. */
  Observations with(Observations others) {
    return new Observations() {
      @Override
      public Observed of(int node) {
        return others.of(node);
      }

      @Override
      public @Nullable TwinsSaid twins(TwinsWanted wanted) {
        return others.twins(wanted);
      }

      @Override
      public NodeStatus status(int node) {
        return detector.status(state, node);
      }
    };
  }
}
