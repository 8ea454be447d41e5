package io.pika.node.control;

import io.pika.core.rpc.Load;
import io.pika.core.rpc.TableReplicas;
import io.pika.core.rpc.TableSize;
import java.util.List;

/**
 * What a heartbeat says about the node, apart from who it is.
 *
 * @param keys in all slots that it leads
 * @param operations client commands since the start of the process
 * @param replicas of tables of which it has slots with several replicas
 * @param load since the report before
 * @param sizes of some tables that it leads slots of, in turn
 * @param trouble empty: healthy; else one sentence for the operator
 * @param serves whether clients and other nodes are let in
 */
public record NodeReport(long keys, long diskUsedBytes, long diskFreeBytes, long memoryUsedBytes,
    long operations,
    int connections, List<TableReplicas> replicas, Load load, List<TableSize> sizes, String trouble,
    boolean serves) {
  public NodeReport {
    replicas = List.copyOf(replicas);
    sizes = List.copyOf(sizes);
  }
}
