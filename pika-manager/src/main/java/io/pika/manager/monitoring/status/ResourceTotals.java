package io.pika.manager.monitoring.status;

import io.pika.core.rpc.HeartbeatRequest;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.Term;
import java.util.List;
import java.util.Objects;
import java.util.function.LongBinaryOperator;
import java.util.function.ToLongFunction;

/**
 * The memory and disk space of all live nodes. Each node reports its whole process and file system. The nodes of a standalone server share
 * both, so they count once.
 */
public record ResourceTotals(long memoryUsedBytes, long diskUsedBytes, long diskFreeBytes) {
  public static ResourceTotals of(Term term) {
    List<HeartbeatRequest> heartbeats = term.state().nodes().stream()
        .filter(node -> term.reports().of(node.id()).isAlive()).map(node -> term.reports().report(node.id()))
        .filter(Objects::nonNull).map(NodeReports.Report::heartbeat).toList();
    LongBinaryOperator shared = term.serverless().sharing().hasDedicatedNodes() ? Long::sum : Math::max;
    return new ResourceTotals(total(heartbeats, HeartbeatRequest::getMemoryUsedBytes, shared),
        total(heartbeats, HeartbeatRequest::getDiskUsedBytes, Long::sum),
        total(heartbeats, HeartbeatRequest::getDiskFreeBytes, shared));
  }

  /** A negative figure is unknown. */
  private static long total(List<HeartbeatRequest> heartbeats, ToLongFunction<HeartbeatRequest> figure,
      LongBinaryOperator combine) {
    return heartbeats.stream().mapToLong(figure).filter(value -> value > 0).reduce(0, combine);
  }
}
