package io.pika.node.isolation;

import io.pika.core.model.Table;
import io.pika.core.topology.Topology;

/** Makes the classic tables of a tenant count as one user of a node's workers. A serverless table runs in its tenant's own process. */
public final class WorkerShares {
  private final Topology topology;

  public WorkerShares(Topology topology) {
    this.topology = topology;
  }

  /** The negated tenant id for a confined table, and the table id otherwise. */
  public int shareOf(int id) {
    Table table = topology.table(id);
    return table != null && table.tenant() != 0 && !table.isServerless()
        ? -table.tenant()
        : id;
  }

  /** Whether the table belongs to a tenant and runs beside the tables of others. */
  public boolean isConfined(int table) {
    return shareOf(table) < 0;
  }
}
