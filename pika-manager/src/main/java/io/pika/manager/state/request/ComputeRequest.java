package io.pika.manager.state.request;

import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;

/** Changes to compute classes and shared nodes. All are idempotent. */
public sealed interface ComputeRequest extends Request {
  /** The class that new tenants, and new tables of the default tenant, start with. */
  record SetDefaultCompute(ComputeClass setting) implements ComputeRequest {}

  /** For a table of the default tenant. It ends a promotion. */
  record SetTableCompute(int table, ComputeClass setting) implements ComputeRequest {}

  /** Applies to the table's whole tenant. {@code NONE} demotes it. */
  record Promote(int table, ComputePolicy.Promotion promotion) implements ComputeRequest {}

  /** Makes a node of the pool a shared node. */
  record AddSharedNode(int node) implements ComputeRequest {}

  /** Its tables move to other nodes, and then it is removed. */
  record DrainSharedNode(int node) implements ComputeRequest {}
}
