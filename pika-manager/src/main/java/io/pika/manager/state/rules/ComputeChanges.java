package io.pika.manager.state.rules;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.Change;
import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.ComputeRequest;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Decides changes of compute classes and shared nodes. The layout planner then moves the tables. */
final class ComputeChanges {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);

  private ComputeChanges() {}

  static Decision decide(StateView state, ComputeRequest request, long nowMs) {
    return switch (request) {
      case ComputeRequest.SetDefaultCompute set -> setDefault(state, set.setting());
      case ComputeRequest.SetTableCompute set -> setOfTable(state, set);
      case ComputeRequest.Promote promote -> promote(state, promote, nowMs);
      case ComputeRequest.AddSharedNode add -> changeNode(state.node(add.node()),
          node -> node.stays() && state.isInPool(node) ? node.asShared() : node);
      case ComputeRequest.DrainSharedNode drain ->
        changeNode(state.node(drain.node()), node -> node.isShared() ? node.withDraining(true) : node);
    };
  }

  /** Earlier releases would drop the setting, and their compute nodes exit when they get a second tenant. */
  static @Nullable Refusal levelRefusal(StateView state, @Nullable ComputeClass setting) {
    int level = state.config().featureLevel();
    return setting == null || setting == ComputeClass.DEDICATED || level >= FeatureLevel.SAFEGUARDS
        ? null
        : Refusal.conflict("upgrade_not_finalized",
            "shared compute needs feature level " + FeatureLevel.SAFEGUARDS + "; this cluster is at level "
                + level,
            "upgrade every manager and node, then run ./pika upgrade finalize");
  }

  private static Decision setDefault(StateView state, ComputeClass setting) {
    Refusal refusal = levelRefusal(state, setting);
    if (refusal != null) {
      return new Decision.Rejected(refusal);
    }
    return setting == state.cluster().defaultCompute()
        ? NOTHING
        : new Decision.Accepted(List.of(new Change.ClusterPut(state.cluster().with(setting))), 0);
  }

  private static Decision setOfTable(StateView state, ComputeRequest.SetTableCompute set) {
    TableRecord table = state.table(set.table());
    if (table == null || table.state() == TableState.DROPPING) {
      return new Decision.Rejected(
          Refusal.notFound("table_not_found", "there is no table with id " + set.table(), ""));
    }
    Refusal refusal = tableRefusal(state, table, set.setting());
    return refusal == null
        ? new Decision.Accepted(put(state, table, ComputePolicy.of(set.setting())), table.id())
        : new Decision.Rejected(refusal);
  }

  private static @Nullable Refusal tableRefusal(StateView state, TableRecord table, ComputeClass setting) {
    if (!table.isServerless()) {
      return Refusal.conflict("not_serverless", "table " + table.name() + " is not serverless",
          "classic tables run on data nodes, and have no compute class");
    }
    return table.tenant() == Tenant.DEFAULT_ID
        ? levelRefusal(state, setting)
        : Refusal.conflict("tenant_compute", "table " + table.name() + " has the compute class of its tenant",
            "run ./pika tenant set " + TenantNames.tenantOf(table.name()) + " --compute " + setting.word());
  }

  private static Decision promote(StateView state, ComputeRequest.Promote promote, long nowMs) {
    TableRecord table = state.table(promote.table());
    if (table == null) {
      return NOTHING;
    }
    ComputePolicy policy = ComputeClasses.policy(state, table);
    boolean applies = switch (promote.promotion()) {
      case NONE -> true;
      case LOAD ->
        policy.setting() == ComputeClass.AUTO && policy.promotion() == ComputePolicy.Promotion.NONE;
      case CRASH -> policy.setting() != ComputeClass.DEDICATED;
    };
    return applies
        ? new Decision.Accepted(put(state, table, policy.with(promote.promotion(), nowMs)), table.id())
        : NOTHING;
  }

  /** A tenant whose last table has suspended is no longer busy, and wakes faster on a shared node. */
  static List<Change> afterSuspend(StateView state, TableRecord suspended) {
    ComputePolicy policy = ComputeClasses.policy(state, suspended);
    return policy.promotion() == ComputePolicy.Promotion.LOAD
        && state.tablesSharingCompute(suspended.tenant()).stream()
            .allMatch(other -> other.id() == suspended.id())
                ? put(state, suspended, ComputePolicy.of(policy.setting()))
                : List.of();
  }

  private static List<Change> put(StateView state, TableRecord table, ComputePolicy policy) {
    if (policy.equals(ComputeClasses.policy(state, table))) {
      return List.of();
    }
    return List.of(table.tenant() == Tenant.DEFAULT_ID
        ? new Change.TablePut(table.with(table.details().with(policy)))
        : new Change.TenantPut(Objects.requireNonNull(state.tenant(table.tenant())).with(policy)));
  }

  private static Decision changeNode(@Nullable NodeRecord node, UnaryOperator<NodeRecord> change) {
    NodeRecord after = node == null ? null : change.apply(node);
    return after == null || after.equals(node)
        ? NOTHING
        : new Decision.Accepted(List.of(new Change.NodePut(after)), after.id());
  }
}
