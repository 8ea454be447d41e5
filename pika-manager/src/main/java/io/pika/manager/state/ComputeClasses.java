package io.pika.manager.state;

import io.pika.core.model.ComputeSize;
import io.pika.core.model.Tenant;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.TableRecord;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Matches tables and compute nodes by their class. */
public final class ComputeClasses {
  private ComputeClasses() {}

  /** The tenant's; in the default tenant, the table's own. */
  public static ComputePolicy policy(StateView state, TableRecord table) {
    TenantRecord tenant = table.tenant() == Tenant.DEFAULT_ID ? null : state.tenant(table.tenant());
    return tenant == null ? table.details().compute() : tenant.compute();
  }

  /** Whether the table may have readers, several writers or capacity units. */
  public static boolean scales(TableRecord table) {
    return !table.asServerless().scaling().max().equals(ComputeSize.DEFAULT);
  }

  /** Whether the table may run on a shared node, if only because no dedicated one is free. */
  public static boolean mayShare(StateView state, TableRecord table) {
    ComputePolicy policy = policy(state, table);
    return policy.setting() != ComputeClass.DEDICATED && policy.promotion() != ComputePolicy.Promotion.CRASH
        && !scales(table);
  }

  public static boolean wantsShared(StateView state, TableRecord table) {
    return mayShare(state, table) && policy(state, table).promotion() == ComputePolicy.Promotion.NONE;
  }

  /** A node in the pool fits every table, because its first table decides its class. */
  public static boolean fits(StateView state, TableRecord table, NodeRecord node) {
    return node.isShared() == wantsShared(state, table) || state.isInPool(node);
  }

  /** Whether a change makes something depend on dedicated nodes that did not before. */
  public static boolean asksForDedicated(StateView state, Change change) {
    return switch (change) {
      case Change.TenantPut(TenantRecord tenant) -> becomes(state.tenant(tenant.id()), tenant,
          each -> each.compute().setting() == ComputeClass.DEDICATED);
      case Change.TablePut(TableRecord table) ->
        table.isServerless() && becomes(state.table(table.id()), table,
            each -> scales(each) || (each.tenant() == Tenant.DEFAULT_ID
                && each.details().compute().setting() == ComputeClass.DEDICATED));
      case Change.ClusterPut(ClusterRecord cluster) -> becomes(state.cluster(), cluster,
          each -> each.defaultCompute() == ComputeClass.DEDICATED);
      default -> false;
    };
  }

  private static <T> boolean becomes(@Nullable T before, T after, Predicate<T> condition) {
    return condition.test(after) && (before == null || !condition.test(before));
  }
}
