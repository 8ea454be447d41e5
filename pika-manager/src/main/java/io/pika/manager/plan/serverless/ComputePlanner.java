package io.pika.manager.plan.serverless;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.Tenant;
import io.pika.manager.state.ComputePool;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.ComputeRequest;
import io.pika.manager.state.request.LayoutStep;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/** Finds the compute nodes that can take a table, and those that have to be removed. */
public final class ComputePlanner {
  private static final long WAKE_ERROR_TIMEOUT_MS = 30_000;
  private static final long SUSPEND_TIMEOUT_MS = 15_000;
  /** Multiples of compute-timeout. Starting a replacement adds load, so a slow node gets more time when haste gains nothing. */
  private static final int TIMEOUTS_WITHOUT_FAILOVER = 3;
  private static final int TIMEOUTS_WHEN_IDLE = 10;
  /** Bounds the dedicated nodes that one crash can take. */
  private static final int MAX_SUSPECTS = 4;

  private final StateView state;
  private final IntFunction<NodeStatus> statuses;
  private final SharingOptions sharing;

  public ComputePlanner(StateView state, IntFunction<NodeStatus> statuses, SharingOptions sharing) {
    this.sharing = sharing;
    this.state = state;
    this.statuses = statuses;
  }

  /** Ids of the ready, unassigned compute nodes; the oldest, and so the warmest, first. */
  public List<Integer> idle() {
    return unassigned().stream().filter(id -> {
      NodeStatus status = statuses.apply(id);
      return status.isReady() && status.contact() == NodeStatus.Contact.CURRENT;
    }).toList();
  }

  /** The idle nodes with a working disk, or all of them if none has one. */
  private List<Integer> spares() {
    List<Integer> idle = idle();
    List<Integer> working = idle.stream().filter(id -> statuses.apply(id).hasWorkingDisk()).toList();
    return working.isEmpty() ? idle : working;
  }

  private boolean hasWorkingDisk(List<Integer> nodes) {
    return nodes.stream().map(statuses::apply).anyMatch(NodeStatus::hasWorkingDisk);
  }

  /** Includes nodes that are starting or silent. */
  public List<Integer> unassigned() {
    return nodes().filter(NodeRecord::stays).filter(state::isInPool).map(NodeRecord::id).toList();
  }

  private Stream<NodeRecord> nodes() {
    return state.nodes().stream().filter(node -> node.has(NodeRole.COMPUTE));
  }

  /** Nodes that are merely slow stay usable: their tenant would otherwise get a second process. */
  public ComputePool pool() {
    return new ComputePool(spares(), nodes().map(NodeRecord::id).filter(id -> {
      NodeStatus status = statuses.apply(id);
      return status.heartbeat().getStopping() || isLost(status, Long.MAX_VALUE);
    }).toList(), room());
  }

  /** For failovers and moves, which must not choose a node that may have failed too. */
  public ComputePool healthyPool() {
    List<Integer> spares = spares();
    return new ComputePool(spares, nodes().map(NodeRecord::id).filter(id -> {
      NodeStatus status = statuses.apply(id);
      return status.heartbeat().getStopping() || status.contact() != NodeStatus.Contact.CURRENT
          || (!status.hasWorkingDisk() && hasWorkingDisk(spares));
    }).toList(), room());
  }

  /** A node that has just stopped answering is avoided too, because a wake on it would fail with it. */
  private ComputePool.Sharing room() {
    return new ComputePool.Sharing(sharing.maxTenants(),
        nodes().filter(NodeRecord::isShared).map(NodeRecord::id).filter(id -> {
          NodeStatus status = statuses.apply(id);
          return status.isBusy() || status.contact() != NodeStatus.Contact.CURRENT;
        }).toList());
  }

  /**
   * Plans the removal of compute nodes that are leaving, lost or stuck in a suspend, and the end of wakes that keep failing. A leaving node
   * first suspends the tables that it writes.
   *
   * @param phaseAgeMs by table: how long it has had its phase and writers; for a failing wake, since the first error
   */
  public List<Request> plan(long timeoutMs, long wallClockMs, IntToLongFunction phaseAgeMs) {
    ComputePool pool = healthyPool();
    Evacuations evacuations = new Evacuations(state, statuses);
    List<Request> steps = new ArrayList<>();
    for (NodeRecord node : nodes().toList()) {
      int id = node.id();
      NodeStatus status = statuses.apply(id);
      List<TableRecord> tables = state.tablesOfCompute(id);
      List<TableRecord> stuck = tables.stream()
          .filter(table -> isStuck(table, id, phaseAgeMs)).toList();
      boolean leaving = evacuations.isForced(node, wallClockMs);
      boolean lost = status.contact() != NodeStatus.Contact.CURRENT
          && isLost(status, timeoutMs * timeouts(node, tables, pool));
      boolean remove = (leaving && tables.stream().allMatch(ComputePlanner::isWaking)) || lost
          || (!tables.isEmpty() && status.hasFailedDisk() && hasWorkingDisk(pool.spares()))
          || (!node.isShared()
              && stuck.stream().anyMatch(table -> table.asServerless().phase() == Phase.SUSPENDING));
      if (lost && node.isShared() && sharing.hasDedicatedNodes()) {
        steps.addAll(isolateSuspects(id, status));
      }
      if (tables.isEmpty() && (remove || node.draining())) {
        steps.add(new PlacementRequest.RemoveCompute(id));
      }
      boolean isSound = !remove && !leaving && !status.heartbeat().getStopping();
      for (TableRecord table : isSound ? stuck : tables) {
        if (remove || stuck.contains(table)) {
          steps.add(failure(table, id, pool, error(table, id)));
        } else if (leaving || (status.heartbeat().getStopping() && table.layout().followers().contains(id))) {
          steps.add(table.rangeOf(id).isPresent()
              ? new PlacementRequest.AdvanceActivation(table.id(), table.epoch(),
                  Activation.of(Phase.SUSPENDING, 0))
              : new PlacementRequest.ChangeLayout(table.id(), new LayoutStep.Unassign(id, "")));
        }
      }
    }
    return steps;
  }

  /** Comes before the failovers, so that gateways replay a suspect's commands on a dedicated node. */
  private List<Request> isolateSuspects(int node, NodeStatus status) {
    return status.heartbeat().getCapacity().getSuspectsList().stream().map(state::table)
        .filter(Objects::nonNull)
        .filter(table -> table.hasCompute(node)).limit(MAX_SUSPECTS)
        .<Request>map(table -> new ComputeRequest.Promote(table.id(), ComputePolicy.Promotion.CRASH))
        .toList();
  }

  private static Request failure(TableRecord table, int node, ComputePool pool, String error) {
    return table.rangeOf(node)
        .<Request>map(range -> new PlacementRequest.EndActivation(table.id(), range.epoch(), pool, error))
        .orElseGet(() -> new PlacementRequest.ChangeLayout(table.id(), new LayoutStep.Unassign(node, error)));
  }

  /** Tenants do not see node ids, from which they could count the wakes of others. */
  private static String error(TableRecord table, int id) {
    String error = table.asServerless().activation().error();
    String node = table.tenant() == Tenant.DEFAULT_ID
        ? "compute node " + id
        : "its compute node";
    return error.isEmpty() ? node + " was lost" : error;
  }

  private int timeouts(NodeRecord node, List<TableRecord> tables, ComputePool pool) {
    if (tables.isEmpty()) {
      return node.isShared() ? TIMEOUTS_WITHOUT_FAILOVER : TIMEOUTS_WHEN_IDLE;
    }
    boolean hasSuccessor = !pool.spares().isEmpty() || (node.isShared()
        && nodes().anyMatch(
            other -> other.isShared() && other.id() != node.id() && !pool.unusable().contains(other.id())));
    boolean canFailOver = tables.stream()
        .anyMatch(table -> table.rangeOf(node.id()).isPresent() && !isWaking(table)
            && (hasSuccessor || !table.layout().followers().isEmpty()));
    return canFailOver ? 1 : TIMEOUTS_WITHOUT_FAILOVER;
  }

  private static boolean isWaking(TableRecord table) {
    return table.asServerless().phase() == Phase.WAKING;
  }

  private static boolean isLost(NodeStatus status, long timeoutMs) {
    return switch (status.contact()) {
      case CURRENT, CLOSED -> false;
      case OVERDUE -> status.silentMs() > timeoutMs;
      case EXITED, DEAD, REPLACED -> true;
    };
  }

  private static boolean isStuck(TableRecord table, int node, IntToLongFunction phaseAgeMs) {
    Activation activation = table.asServerless().activation();
    List<Integer> pending = table.layout().pending();
    // Older records name no pending writers.
    boolean isAwaited = pending.isEmpty() ? activation.phase() != Phase.ACTIVE : pending.contains(node);
    long ageMs = isAwaited ? phaseAgeMs.applyAsLong(table.id()) : 0;
    return isAwaited && switch (activation.phase()) {
      case WAKING -> !activation.error().isEmpty() && ageMs > WAKE_ERROR_TIMEOUT_MS;
      case SUSPENDING -> ageMs > SUSPEND_TIMEOUT_MS;
      case ACTIVE -> ageMs > WAKE_ERROR_TIMEOUT_MS;
      case SUSPENDED -> false;
    };
  }
}
