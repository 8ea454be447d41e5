package io.pika.core.topology;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of the topology.
 *
 * @param version the topology's version after this step
 * @param era tells this version from one of the same number that a restored manager has made; 0: not known
 * @param snapshot what is not named here is forgotten
 * @param config null: unchanged; in a snapshot, {@link ClusterConfig#CLASSIC}
 */
public record TopologyChange(long version, long era, boolean snapshot, List<NodeInfo> nodes,
    List<Table> tables,
    List<Integer> removedNodes, List<Integer> removedTables, List<AttachmentsChange> attachments,
    @Nullable ClusterConfig config, List<Tenant> tenants, List<Integer> removedTenants) {
  public TopologyChange {
    nodes = List.copyOf(nodes);
    tables = List.copyOf(tables);
    removedNodes = List.copyOf(removedNodes);
    removedTables = List.copyOf(removedTables);
    attachments = List.copyOf(attachments);
    tenants = List.copyOf(tenants);
    removedTenants = List.copyOf(removedTenants);
  }

  /** A change without tenants. */
  public TopologyChange(long version, long era, boolean snapshot, List<NodeInfo> nodes, List<Table> tables,
      List<Integer> removedNodes, List<Integer> removedTables, List<AttachmentsChange> attachments,
      @Nullable ClusterConfig config) {
    this(version, era, snapshot, nodes, tables, removedNodes, removedTables, attachments, config, List.of(),
        List.of());
  }

  /** A change without a cluster configuration. */
  public TopologyChange(long version, long era, boolean snapshot, List<NodeInfo> nodes, List<Table> tables,
      List<Integer> removedNodes, List<Integer> removedTables, List<AttachmentsChange> attachments) {
    this(version, era, snapshot, nodes, tables, removedNodes, removedTables, attachments, null);
  }

  /** A step that leaves attachments as they are; in a snapshot, there are none. */
  public TopologyChange(long version, boolean snapshot, List<NodeInfo> nodes, List<Table> tables,
      List<Integer> removedNodes, List<Integer> removedTables) {
    this(version, 0, snapshot, nodes, tables, removedNodes, removedTables, List.of());
  }

  public TopologyChange withTenants(List<Tenant> changed, List<Integer> removed) {
    return new TopologyChange(version, era, snapshot, nodes, tables, removedNodes, removedTables, attachments,
        config, changed, removed);
  }
}
