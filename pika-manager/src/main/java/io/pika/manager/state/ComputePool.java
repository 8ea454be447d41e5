package io.pika.manager.state;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Tenant;
import java.util.List;
import java.util.Optional;

/**
 * What the manager has observed of the compute nodes, for choosing a table's node.
 *
 * @param spares healthy nodes in order of preference; some may have been assigned since
 * @param unusable nodes that are stopping or lost, and take no more tables
 */
public record ComputePool(List<Integer> spares, List<Integer> unusable) {
  public ComputePool {
    spares = List.copyOf(spares);
    unusable = List.copyOf(unusable);
  }

  /** A node of the table's tenant, other than the table's own. A tenant has two only after a failure; the newer one is preferred. */
  public Optional<Integer> sharedNode(StateView state, TableRecord table) {
    return state.tablesSharingCompute(table.tenant()).stream().map(TableRecord::computeNode).distinct()
        .filter(node -> node != table.computeNode() && isUsable(state, node)).max(Integer::compare);
  }

  Optional<Integer> nodeFor(StateView state, TableRecord table) {
    return sharedNode(state, table).or(() -> spares.stream()
        .filter(node -> isUsable(state, node) && state.tablesOfCompute(node).isEmpty()).findFirst());
  }

  private boolean isUsable(StateView state, int id) {
    NodeRecord node = state.node(id);
    return node != null && node.stays() && !unusable.contains(id);
  }

  /** Whether the node may be given a role in the table: it has none yet, and has never served another tenant. */
  static boolean mayJoin(StateView state, TableRecord table, int id) {
    NodeRecord node = state.node(id);
    return node != null && node.has(NodeRole.COMPUTE) && node.stays() && !table.hasCompute(id)
        && state.tablesOfCompute(id).stream()
            .allMatch(other -> other.tenant() == table.tenant() && other.tenant() != Tenant.DEFAULT_ID);
  }
}
