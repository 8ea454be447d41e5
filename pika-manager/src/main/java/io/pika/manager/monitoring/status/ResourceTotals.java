package io.pika.manager.monitoring.status;

import io.pika.core.rpc.HeartbeatRequest;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.Term;
import io.pika.manager.state.cluster.NodeRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongBinaryOperator;

/**
 * The memory and disk space of all live nodes. Each node reports its whole process and file system, and what nodes share counts once. A
 * negative figure is unknown.
 */
public record ResourceTotals(long memoryUsedBytes, long diskUsedBytes, long diskFreeBytes) {
  public static ResourceTotals of(Term term) {
    // The nodes of a standalone server are one process.
    LongBinaryOperator shared = term.serverless().sharing().hasDedicatedNodes() ? Long::sum : Math::max;
    long memory = 0;
    long used = 0;
    Map<String, Long> freeByDisk = new HashMap<>();
    for (NodeRecord node : term.state().nodes()) {
      NodeReports.Report report = term.reports().report(node.id());
      if (report != null && term.reports().of(node.id()).isAlive()) {
        HeartbeatRequest heartbeat = report.heartbeat();
        memory = shared.applyAsLong(memory, Math.max(0, heartbeat.getMemoryUsedBytes()));
        used += Math.max(0, heartbeat.getDiskUsedBytes());
        // Nodes that cannot identify their disk are taken to share that of their host.
        freeByDisk.merge(heartbeat.getDiskId() == 0 ? node.info().host() : "#" + heartbeat.getDiskId(),
            Math.max(0, heartbeat.getDiskFreeBytes()), Math::max);
      }
    }
    return new ResourceTotals(memory, used, freeByDisk.values().stream().reduce(0L, shared::applyAsLong));
  }
}
