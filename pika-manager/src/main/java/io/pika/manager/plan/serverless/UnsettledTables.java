package io.pika.manager.plan.serverless;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.Serverless;
import io.pika.manager.state.Change;
import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * Finds the active tables that may need a step of the {@link LayoutPlanner}. Shared nodes have thousands that need none, so a settled table
 * is looked at again only after a change that can concern it. For one term and one thread.
 */
public final class UnsettledTables {
  private final StateView state;
  private final IntFunction<NodeStatus> statuses;
  private final SortedSet<Integer> candidates = new TreeSet<>();
  private List<Integer> stoppingNodes = List.of();
  private boolean allMayHaveChanged = true;

  public UnsettledTables(StateView state, IntFunction<NodeStatus> statuses) {
    this.state = state;
    this.statuses = statuses;
  }

  public void beforeApplying(Change change) {
    if (change instanceof Change.TablePut(TableRecord table)) {
      if (table.isServerless()) {
        candidates.add(table.id());
      }
    } else if (change instanceof Change.TenantPut(TenantRecord tenant)) {
      state.tablesSharingCompute(tenant.id()).forEach(table -> candidates.add(table.id()));
    } else {
      allMayHaveChanged |= change instanceof Change.NodePut || change instanceof Change.NodeGone
          || change instanceof Change.ClusterPut || change instanceof Change.ConfigPut;
    }
  }

  /** By id. */
  public List<TableRecord> find() {
    List<Integer> stopping = state.assignedNodes().stream().map(NodeRecord::id)
        .filter(node -> statuses.apply(node).heartbeat().getStopping()).toList();
    if (allMayHaveChanged || !stopping.equals(stoppingNodes)) {
      state.serverless().assigned().forEach(table -> candidates.add(table.id()));
    }
    allMayHaveChanged = false;
    stoppingNodes = stopping;
    List<TableRecord> unsettled = candidates.stream().map(state::table).filter(Objects::nonNull)
        .filter(table -> table.asServerless().phase() == Serverless.Phase.ACTIVE && !isSettled(table))
        .toList();
    candidates.clear();
    unsettled.forEach(table -> candidates.add(table.id()));
    return unsettled;
  }

  /** Whether it has one writer, needs no other role, and has no reason to leave its node. */
  private boolean isSettled(TableRecord table) {
    NodeRecord node = state.node(table.computeNode());
    return table.ranges().size() == 1 && !ComputeClasses.scales(table)
        && table.layout().equals(ComputeLayout.EMPTY)
        && node != null && node.stays() && !stoppingNodes.contains(node.id())
        && node.isShared() == ComputeClasses.wantsShared(state, table) && Revisions.fits(state, table, node);
  }
}
