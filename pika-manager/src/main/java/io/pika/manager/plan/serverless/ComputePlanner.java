package io.pika.manager.plan.serverless;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.manager.state.NodeRecord;
import io.pika.manager.state.Request;
import io.pika.manager.state.StateView;
import io.pika.manager.state.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

  /**
   * Plans the removal of compute nodes that are leaving, lost or stuck.
   *
   * @param phaseAgeMs by node: how long its table has been in its phase; for a failing wake, since the first error
   */
  public List<Request.RemoveCompute> plan(long timeoutMs, IntToLongFunction phaseAgeMs) {
    List<Integer> idle = idle();
    List<Request.RemoveCompute> steps = new ArrayList<>();
    nodes().forEach(node -> {
      TableRecord table = state.tableOfCompute(node.id());
      Activation activation = table == null ? null : table.asServerless().activation();
      if (node.leaving() || isLost(statuses.apply(node.id()), timeoutMs * timeouts(activation, idle))
          || (activation != null && isStuck(activation, phaseAgeMs.applyAsLong(node.id())))) {
        String error = activation == null || activation.error().isEmpty()
            ? "compute node " + node.id() + " was lost"
            : activation.error();
        steps.add(new Request.RemoveCompute(node.id(), idle, error));
      }
    });
    return steps;
  }

  private static int timeouts(@Nullable Activation activation, List<Integer> idle) {
    if (activation == null) {
      return TIMEOUTS_WHEN_IDLE;
    }
    return idle.isEmpty() || activation.phase() == Phase.WAKING ? TIMEOUTS_WITHOUT_FAILOVER : 1;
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
