package io.pika.manager.state.request;

import io.pika.core.model.ComputeSize;
import io.pika.core.model.ReadConsistency;
import io.pika.manager.state.ComputePool;

/** Changes a serverless table in one transaction, without a job. */
public sealed interface ServerlessRequest extends Request {
  int table();

  /**
   * Does nothing unless the table is suspended.
   *
   * @param shortage the cause to name if no node can take it
   */
  record WakeTable(int table, ComputePool pool, String shortage) implements ServerlessRequest {}

  record SuspendTable(int table) implements ServerlessRequest {}

  /**
   * Sets how long a table stays active without requests.
   *
   * @param suspendAfterMs 0: never
   */
  record SetSuspendAfter(int table, long suspendAfterMs) implements ServerlessRequest {}

  record SetRetention(int table, long retentionMs) implements ServerlessRequest {}

  /** Ends all branching from before a time, for a storage server that cannot record that in a full object store. */
  record ExpireHistory(int table, long beforeMs) implements ServerlessRequest {}

  /** Sets the bounds of a table's size, and clamps its desired size to them. */
  record SetScaling(int table, ComputeSize min, ComputeSize max) implements ServerlessRequest {}

  /** Sets the desired size, clamped to the bounds. Does nothing unless the table is active. */
  record Resize(int table, ComputeSize desired, String reason) implements ServerlessRequest {}

  /**
   * Asks to move an active table off a node. The planner does it once there is a successor.
   *
   * @param fromNode a writer or reader; 0: every writer
   * @param toNode the preferred successor; 0: any
   */
  record Relocate(int table, int fromNode, int toNode, String reason) implements ServerlessRequest {}

  record SetReadConsistency(int table, ReadConsistency consistency) implements ServerlessRequest {}

  /** The object store has the table's descriptor as of a topology version. */
  record DescriptorPublished(int table, long version) implements ServerlessRequest {}
}
