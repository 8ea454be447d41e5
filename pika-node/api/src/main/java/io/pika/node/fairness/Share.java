package io.pika.node.fairness;

import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.topology.Topology;

/**
 * The unit of fairness: a tenant, or one table of the default tenant.
 *
 * @param table 0 unless the tenant is the default one
 */
public record Share(int tenant, int table) {
  /** Tables that the topology does not have yet are one share. */
  public static Share of(Topology topology, int id) {
    Table table = topology.table(id);
    return table == null ? new Share(Tenant.DEFAULT_ID, 0) : of(table);
  }

  public static Share of(Table table) {
    return new Share(table.tenant(), table.tenant() == Tenant.DEFAULT_ID ? table.id() : 0);
  }
}
