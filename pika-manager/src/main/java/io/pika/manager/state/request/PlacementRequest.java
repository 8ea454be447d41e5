package io.pika.manager.state.request;

import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.WalGroup;
import io.pika.manager.state.ComputePool;

/** Changes which compute nodes, storage server and WAL group serve a serverless table. */
public sealed interface PlacementRequest extends Request {
  /** Another storage server takes a table over. */
  record AssignStorage(int table, int node) implements PlacementRequest {}

  /**
   * A compute node reports the state that its table has reached. Ignored unless the table is one step before it.
   */
  record AdvanceActivation(int table, long epoch, Activation reached) implements PlacementRequest {}

  /**
   * Takes a range from the writer of an epoch. If the table is active it fails over, else it is suspended.
   *
   * @param error recorded if the table was still waking; may be empty
   */
  record EndActivation(int table, long epoch, ComputePool pool, String error) implements PlacementRequest {}

  record ChangeLayout(int table, LayoutStep step) implements PlacementRequest {}

  /** Removes a compute node that has no table. One with tables is removed with its last activation. */
  record RemoveCompute(int node) implements PlacementRequest {}

  /** Creates a WAL group or changes its members. */
  record PutWalGroup(WalGroup group) implements PlacementRequest {}

  /** Has a WAL group continue from one member's log, unless the group has changed. */
  record RecoverWalGroup(WalGroup group, int survivor) implements PlacementRequest {}

  /** Suspends a table without waiting for its compute nodes. */
  record AbortActivation(int table) implements PlacementRequest {}
}
