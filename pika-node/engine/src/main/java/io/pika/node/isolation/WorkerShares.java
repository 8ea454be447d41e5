package io.pika.node.isolation;

import io.pika.core.model.Table;
import io.pika.core.topology.Topology;

/** Makes the tables of a tenant count as one user of a node's workers, unless the process is the tenant's own. */
public final class WorkerShares {
  private final Topology topology;
  private final int self;

  /** For a node that runs no serverless tables. */
  public WorkerShares(Topology topology) {
    this(topology, 0);
  }

  public WorkerShares(Topology topology, int self) {
    this.self = self;
    this.topology = topology;
  }

  /** The negated tenant id for a confined table, and the table id otherwise. */
  public int shareOf(int id) {
    Table table = topology.table(id);
    return table != null && table.tenant() != 0 && (!table.isServerless() || topology.isShared(self))
        ? -table.tenant()
        : id;
  }

  /** Whether the table belongs to a tenant and runs beside the tables of others. */
  public boolean isConfined(int table) {
    return shareOf(table) < 0;
  }
}
