package io.pika.manager.state;

import io.pika.core.model.TenantNames;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.cluster.Rollout;
import io.pika.manager.state.table.TableRecord;

/** Matches tables and compute nodes by their revision in the {@link Rollout}. */
public final class Revisions {
  private Revisions() {}

  /** Empty if the cluster has no revisions, so that any node will do. */
  public static String wanted(StateView state, TableRecord table) {
    Rollout rollout = state.cluster().rollout();
    return rollout.revisions().isEmpty()
        ? ""
        : rollout.revisionOf(state.config().regions().local(), TenantNames.tenantOf(table.name()),
            table.id());
  }

  public static String of(NodeRecord node) {
    String label = node.info().profile().revision();
    return label.isEmpty() ? Rollout.BASE : label;
  }

  public static boolean fits(StateView state, TableRecord table, NodeRecord node) {
    String wanted = wanted(state, table);
    return wanted.isEmpty() || wanted.equals(of(node));
  }
}
