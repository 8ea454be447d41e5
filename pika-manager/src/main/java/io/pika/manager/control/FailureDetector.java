package io.pika.manager.control;

import io.pika.core.model.NodeRole;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.manager.plan.Health;
import io.pika.manager.plan.serverless.NodeStatus;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Detects failed compute, WAL and storage nodes within seconds, without blaming them for the manager's own trouble. Silence is measured on
 * a clock that advances only when some node is heard, by at most one heartbeat interval at a time. It therefore stands still while the
 * manager is paused or cut off. While either side is short of CPU time, the silence counts only after the
 * {@linkplain NodeReports#extensionNanos extension}. A wrong verdict costs a failover, never data. Thread-safe.
 */
final class FailureDetector {
  private static final long MIN_INTERVAL_MS = 500;
  /** Time to reconnect at the start of a term and after an outage. */
  private static final long RECONNECT_MS = 8_000;
  private static final long PAUSE_MS = 1_000;
  /** An idle node other than a compute node sends only every fourth heartbeat. */
  private static final int IDLE_INTERVALS = 4;

  private final NodeReports reports;
  private final NodeOrders orders;
  private final long intervalMs;
  private final long computeTimeoutMs;
  private final boolean isStandalone;
  /** By node, the clock reading from which its silence counts; in the future during a grace period. */
  private final Map<Integer, Long> silentFrom = new HashMap<>();
  private long clockMs;
  private long lastHeardMs;
  private long lastTickMs;

  FailureDetector(NodeReports reports, NodeOrders orders, ServerlessControl.Options options) {
    this.reports = reports;
    this.orders = orders;
    this.intervalMs = Math.max(MIN_INTERVAL_MS, options.heartbeat().toMillis());
    this.computeTimeoutMs = Math.max(options.computeTimeout().toMillis(), 3 * options.heartbeat().toMillis());
    this.isStandalone = !options.sharing().hasDedicatedNodes();
    this.lastHeardMs = nowMs();
    this.lastTickMs = lastHeardMs;
  }

  long computeTimeoutMs() {
    return computeTimeoutMs;
  }

  long extensionMs() {
    return reports.extensionMs();
  }

  /** Monotonic, without the pauses of this process. */
  long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(reports.nowNanos());
  }

  synchronized void heard(int node) {
    long gapMs = nowMs() - lastHeardMs;
    lastHeardMs += gapMs;
    if (gapMs > (IDLE_INTERVALS + 1) * intervalMs) {
      grantGrace(RECONNECT_MS);
    }
    clockMs += Math.min(gapMs, intervalMs);
    silentFrom.put(node, clockMs);
  }

  /** Called in every pass of the controller; a late call means that the controller was stalled. */
  synchronized void tick(StateView state) {
    long gapMs = nowMs() - lastTickMs;
    lastTickMs += gapMs;
    if (gapMs > PAUSE_MS) {
      grantGrace(PAUSE_MS);
    }
    silentFrom.keySet().removeIf(node -> state.node(node) == null);
  }

  /** Nodes that were silent before the interruption get none, or they would look healthy again. */
  private void grantGrace(long graceMs) {
    silentFrom.replaceAll((node, from) -> clockMs - from > (IDLE_INTERVALS + 1) * intervalMs
        ? from
        : Math.max(from, clockMs + graceMs));
  }

  private synchronized long silentMs(int node) {
    return Math.max(0, clockMs - silentFrom.computeIfAbsent(node, unheard -> clockMs + RECONNECT_MS));
  }

  NodeStatus status(StateView state, int id) {
    NodeRecord node = state.node(id);
    if (node == null) {
      return NodeStatus.UNKNOWN;
    }
    NodeReports.Report report = reports.report(id);
    // A node in this process is never cut off, so only a closed stream shows its end.
    long unheardMs = isStandalone && report != null && !orders.hasDisconnected(id) ? 0 : silentMs(id);
    boolean mayHaveEnded = report == null || unheardMs > intervalMs || orders.hasDisconnected(id);
    long silentMs = Math.max(0, unheardMs - TimeUnit.NANOSECONDS.toMillis(reports.extensionNanos(id)));
    return new NodeStatus(report == null ? HeartbeatRequest.getDefaultInstance() : report.heartbeat(),
        silentMs,
        mayHaveEnded && isReplaced(state, node) ? NodeStatus.Contact.REPLACED : contact(node, silentMs));
  }

  private NodeStatus.Contact contact(NodeRecord node, long silentMs) {
    boolean isCompute = node.has(NodeRole.COMPUTE);
    long dueMs = isCompute ? intervalMs : IDLE_INTERVALS * intervalMs;
    boolean isOverdue = silentMs > (isCompute ? computeTimeoutMs : 2 * dueMs);
    if (isOverdue && reports.of(node.id()).health() == Health.DEAD) {
      return NodeStatus.Contact.DEAD;
    }
    if (orders.hasDisconnected(node.id())) {
      return silentMs > dueMs + intervalMs / 2 ? NodeStatus.Contact.EXITED : NodeStatus.Contact.CLOSED;
    }
    return isOverdue ? NodeStatus.Contact.OVERDUE : NodeStatus.Contact.CURRENT;
  }

  /** Two processes cannot listen at one address, so the one that registered first has ended. */
  private static boolean isReplaced(StateView state, NodeRecord node) {
    return state.nodes().stream().anyMatch(other -> other.registeredVersion() > node.registeredVersion()
        && other.info().peerPort() == node.info().peerPort()
        && other.info().host().equals(node.info().host()));
  }
}
