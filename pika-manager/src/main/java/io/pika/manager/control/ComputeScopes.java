package io.pika.manager.control;

import io.pika.core.model.Tenant;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the tables that a compute node may know without a scan of all tables. Not thread-safe. */
final class ComputeScopes {
  /** Each entry has a node or tenant id in its high half and the id of a serverless table in its low half. */
  private final NavigableSet<Long> byNode = new TreeSet<>();
  private final NavigableSet<Long> byTenant = new TreeSet<>();

  void replace(@Nullable TableRecord before, @Nullable TableRecord after) {
    if (before != null && before.isServerless()) {
      before.computeNodes().forEach(node -> byNode.remove(entry(node, before.id())));
      byTenant.remove(entry(before.tenant(), before.id()));
    }
    if (after != null && after.isServerless()) {
      after.computeNodes().forEach(node -> byNode.add(entry(node, after.id())));
      if (after.tenant() != Tenant.DEFAULT_ID) {
        byTenant.add(entry(after.tenant(), after.id()));
      }
    }
  }

  List<Integer> ofNode(int node) {
    return tables(byNode, node);
  }

  List<Integer> ofTenant(int tenant) {
    return tables(byTenant, tenant);
  }

  private static List<Integer> tables(NavigableSet<Long> index, int owner) {
    return index.subSet(entry(owner, 0), entry(owner + 1, 0)).stream().map(Long::intValue).toList();
  }

  private static long entry(int owner, int table) {
    return ((long) owner << Integer.SIZE) | table;
  }
}
