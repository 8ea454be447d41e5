package io.pika.manager.plan.serverless;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.Tenant;
import io.pika.manager.state.ComputePool;
import io.pika.manager.state.NodeRecord;
import io.pika.manager.state.Request;
import io.pika.manager.state.StateView;
import io.pika.manager.state.TableRecord;
import java.util.ArrayList;
import java.util.List;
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

  private final StateView state;
  private final IntFunction<NodeStatus> statuses;

  public ComputePlanner(StateView state, IntFunction<NodeStatus> statuses) {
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

  /** Includes nodes that are starting or silent. */
  public List<Integer> unassigned() {
    return nodes().filter(NodeRecord::stays).map(NodeRecord::id)
        .filter(id -> state.tableOfCompute(id) == null).toList();
  }

  private Stream<NodeRecord> nodes() {
    return state.nodes().stream().filter(node -> node.has(NodeRole.COMPUTE));
  }

  /** Nodes that are merely slow stay usable: their tenant would otherwise get a second process. */
  public ComputePool pool() {
    return new ComputePool(idle(), nodes().map(NodeRecord::id).filter(id -> {
      NodeStatus status = statuses.apply(id);
      return status.heartbeat().getStopping() || isLost(status, Long.MAX_VALUE);
    }).toList());
  }

  /**
   * Plans the removal of compute nodes that are leaving, lost or stuck in a suspend, and the end of wakes that keep failing. A leaving node
   * suspends its tables first.
   *
   * @param phaseAgeMs by table: how long it has been in its phase; for a failing wake, since the first error
   */
  public List<Request> plan(long timeoutMs, IntToLongFunction phaseAgeMs) {
    ComputePool pool = pool();
    List<Request> steps = new ArrayList<>();
    nodes().forEach(node -> {
      List<TableRecord> tables = state.tablesOfCompute(node.id());
      List<TableRecord> stuck = tables.stream()
          .filter(table -> isStuck(table.asServerless().activation(), phaseAgeMs.applyAsLong(table.id())))
          .toList();
      boolean remove = (node.leaving() && tables.stream().allMatch(ComputePlanner::isWaking))
          || isLost(statuses.apply(node.id()), timeoutMs * timeouts(tables, pool))
          || !stuck.stream().allMatch(ComputePlanner::isWaking);
      if (remove && tables.isEmpty()) {
        steps.add(new Request.RemoveCompute(node.id()));
      } else if (!remove && node.leaving()) {
        tables.stream().filter(table -> table.asServerless().phase() == Phase.ACTIVE).forEach(table -> steps
            .add(new Request.AdvanceActivation(table.id(), table.epoch(),
                Activation.of(Phase.SUSPENDING, 0))));
      }
      (remove ? tables : stuck).forEach(
          table -> steps.add(new Request.EndActivation(table.id(), table.epoch(), pool, error(table))));
    });
    return steps;
  }

  /** Tenants do not see node ids, from which they could count the wakes of others. */
  private static String error(TableRecord table) {
    String error = table.asServerless().activation().error();
    String node = table.tenant() == Tenant.DEFAULT_ID
        ? "compute node " + table.computeNode()
        : "its compute node";
    return error.isEmpty() ? node + " was lost" : error;
  }

  private static int timeouts(List<TableRecord> tables, ComputePool pool) {
    if (tables.isEmpty()) {
      return TIMEOUTS_WHEN_IDLE;
    }
    return pool.spares().isEmpty() || tables.stream().allMatch(ComputePlanner::isWaking)
        ? TIMEOUTS_WITHOUT_FAILOVER
        : 1;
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

  private static boolean isStuck(Activation activation, long ageMs) {
    return switch (activation.phase()) {
      case WAKING -> !activation.error().isEmpty() && ageMs > WAKE_ERROR_TIMEOUT_MS;
      case SUSPENDING -> ageMs > SUSPEND_TIMEOUT_MS;
      case ACTIVE, SUSPENDED -> false;
    };
  }
}
