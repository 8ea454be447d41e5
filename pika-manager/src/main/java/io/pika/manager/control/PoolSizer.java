package io.pika.manager.control;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Phase;
import io.pika.manager.control.provision.Provisioner;
import io.pika.manager.plan.scaling.PoolDemand;
import io.pika.manager.plan.serverless.RevisionPools;
import io.pika.manager.plan.serverless.WakeQueue;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.ComputePool;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.cluster.Rollout;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Tells the provisioner how many compute processes to run, and explains an empty pool. Thread-safe. */
final class PoolSizer {
  /** A removed process gets this long to send its last replies and exit by itself. */
  private static final long KILL_DELAY_MS = 2_000;
  /** Without a provisioner, a service manager is expected to restart a removed process within this time. */
  private static final long RESTART_MS = 30_000;
  /** A starting JVM competes for CPU with the wake that it refills the pool for. */
  private static final long REFILL_DELAY_MS = 200;
  private static final long NO_REFILL = Long.MIN_VALUE;

  private final ClusterState state;
  private final ServerlessControl.Options options;
  private final LongSupplier nowMs;
  private final WakeQueue waiting;
  private final PoolDemand recent;
  private final ArrayDeque<Removed> toKill = new ArrayDeque<>();
  /** Without a provisioner: when the nodes were removed whose processes have not registered again, oldest first. */
  private final ArrayDeque<Long> restartingSinceMs = new ArrayDeque<>();
  private long lastRemovalMs;
  /** Processes by revision. */
  private Map<String, Integer> target = Map.of();
  private long refillAtMs = NO_REFILL;

  private record Removed(NodeRecord node, long atMs) {}

  PoolSizer(ClusterState state, ServerlessControl.Options options, LongSupplier nowMs) {
    this.state = state;
    this.options = options;
    this.nowMs = nowMs;
    this.waiting = new WakeQueue(state, options.maxComputeNodes());
    this.recent = new PoolDemand(options.poolSize(), state.assignedNodes().size(), nowMs.getAsLong());
    // The previous term may have just removed one.
    this.lastRemovalMs = nowMs.getAsLong();
  }

  /** Returns the part of the pool that the table may use now. */
  synchronized ComputePool requested(int id, ComputePool pool) {
    TableRecord table = state.table(id);
    boolean needsSpare = table != null && WakeQueue.canWake(table) && pool.needsSpare(state, table);
    if (table == null || (!needsSpare && waiting.nodesNeeded() == 0)) {
      return pool;
    }
    // A suspend may still finish before this request is decided. The table must not jump the queue then.
    return pool.withSpares(needsSpare ? waiting.request(table, pool.spares(), nowMs.getAsLong()) : List.of());
  }

  /** The idle nodes to keep. */
  synchronized int poolSize() {
    return recent.size();
  }

  synchronized int nodesForWakes() {
    return waiting.nodesNeeded();
  }

  synchronized void granted(TableRecord table) {
    waiting.assigned(table);
  }

  synchronized void removed(NodeRecord node) {
    lastRemovalMs = nowMs.getAsLong();
    toKill.add(new Removed(node, lastRemovalMs));
    restartingSinceMs.add(lastRemovalMs);
  }

  synchronized void registered() {
    restartingSinceMs.poll();
  }

  /** How many waiting wakes get no node unless an assigned one is freed. */
  synchronized int shortfall(int unassignedNodes) {
    int obtainable = hasProvisioner()
        ? Math.max(unassignedNodes, options.maxComputeNodes() - assigned())
        : unassignedNodes + restartingSinceMs.size();
    return canReplaceNodes() ? waiting.nodesNeeded() - obtainable : 0;
  }

  /** Freeing a node gains nothing while no process can start in its place. */
  boolean canReplaceNodes() {
    return options.provisioner().error().isEmpty();
  }

  /** When more tables wait than pool-size, their processes start together. None starts before there is a WAL to serve from. */
  synchronized void reconcile(int idleNodes, SortedMap<String, Integer> awaited) {
    long now = nowMs.getAsLong();
    while (!toKill.isEmpty() && now - toKill.getFirst().atMs() >= KILL_DELAY_MS) {
      NodeRecord node = toKill.remove().node();
      options.provisioner().replace(node.info().profile().name(), node.startedAtMs());
    }
    restartingSinceMs.removeIf(removedMs -> now - removedMs >= RESTART_MS);
    waiting.expire(now);
    recent.observe(assigned(), now);
    Map<String, Integer> demand = state.config().walGroups().isEmpty() ? Map.of() : demand(awaited);
    boolean onlyReplacesSpare = waiting.nodesNeeded() == 0 && awaited.isEmpty()
        && (refillAtMs != NO_REFILL || isAnyWaking());
    boolean canWait = total(demand) == total(target) + 1 && (idleNodes > 0 || onlyReplacesSpare);
    if (!canWait) {
      refillAtMs = NO_REFILL;
    } else if (refillAtMs == NO_REFILL) {
      refillAtMs = now + REFILL_DELAY_MS;
    }
    if (now >= refillAtMs) {
      target = demand;
    }
    options.provisioner()
        .scaleTo(state.cluster().rollout().all().stream().map(revision -> new Provisioner.Pool(
            revision.name().equals(Rollout.BASE) ? "" : revision.name(), revision.image(),
            target.getOrDefault(revision.name(), 0))).toList());
  }

  private boolean isAnyWaking() { return state.serverless().countByPhase().containsKey(Phase.WAKING); }

  /** A wake takes any revision. While processes fail to start, it asks every pool. */
  private Map<String, Integer> demand(SortedMap<String, Integer> awaited) {
    Map<String, Integer> spares = RevisionPools.spares(state.cluster().rollout(),
        state.config().regions().local(), recent.size());
    Map<String, Integer> needed = new LinkedHashMap<>();
    spares.keySet().stream().limit(options.provisioner().error().isEmpty() ? 1 : spares.size())
        .forEach(revision -> needed.put(revision, waiting.nodesNeeded()));
    awaited.forEach(
        (revision, count) -> needed.merge(revision.isEmpty() ? Rollout.BASE : revision, count, Integer::sum));
    return RevisionPools.processes(
        nodesByRevision(node -> node.has(NodeRole.COMPUTE) && !state.isInPool(node)),
        needed, spares, options.maxComputeNodes());
  }

  /** Stops the idle nodes beyond a revision's target, if the pool follows demand, no rule selects that revision, or the others need the room. */
  synchronized List<Request> surplus(List<Integer> idle) {
    if (!hasProvisioner() || target.isEmpty() || waiting.nodesNeeded() > 0) {
      return new ArrayList<>();
    }
    List<String> reachable = state.cluster().rollout().reachable(state.config().regions().local());
    Map<String, Integer> running = nodesByRevision(node -> node.has(NodeRole.COMPUTE));
    boolean crowded = running.size() > 1 && total(running) > options.maxComputeNodes();
    List<Request> removals = new ArrayList<>();
    for (int id : idle.reversed()) {
      String revision = Revisions.of(Objects.requireNonNull(state.node(id)));
      if ((crowded || recent.allowsShrink(nowMs.getAsLong()) || !reachable.contains(revision))
          && running.merge(revision, -1, Integer::sum) >= target.getOrDefault(revision, 0)) {
        removals.add(new PlacementRequest.RemoveCompute(id));
      }
    }
    return removals;
  }

  private Map<String, Integer> nodesByRevision(Predicate<NodeRecord> counted) {
    return state.nodes().stream().filter(counted)
        .collect(Collectors.toMap(Revisions::of, _ -> 1, Integer::sum, TreeMap::new));
  }

  private static int total(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }

  synchronized boolean expectsRefill() {
    if (state.serverless().assigned().stream()
        .anyMatch(table -> table.asServerless().phase() == Phase.SUSPENDING)) {
      return true;
    }
    return hasProvisioner()
        ? mayStartNodes() && (canReplaceNodes() || target.size() > 1)
        : nowMs.getAsLong() - lastRemovalMs < RESTART_MS;
  }

  /** Also while starts fail. A pod is often unschedulable for a moment during a drain, and a suspend would only begin the outage early. */
  synchronized boolean mayStartNodes() {
    return hasProvisioner() && assigned() < options.maxComputeNodes();
  }

  /** Why there is no idle node, if there is none. Clients see it, so the provisioner's paths and log lines stay out. */
  String shortage() {
    if (!options.sharing().hasDedicatedNodes()) {
      return "the standalone server is starting, or has reached shared-node-tenants";
    }
    if (!hasProvisioner()) {
      return "no compute node is idle; start more nodes with the compute role";
    }
    if (assigned() >= options.maxComputeNodes()) {
      return "max-compute-nodes (" + options.maxComputeNodes() + ") is reached";
    }
    return options.provisioner().error().isEmpty()
        ? "new compute nodes are still starting"
        : "compute nodes fail to start; ./pika serverless shows the error";
  }

  private boolean hasProvisioner() {
    return !(options.provisioner() instanceof Provisioner.None);
  }

  private int assigned() {
    return state.assignedNodes().size();
  }
}
