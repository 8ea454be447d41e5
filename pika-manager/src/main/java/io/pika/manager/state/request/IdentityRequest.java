package io.pika.manager.state.request;

/** Changes to what a table is to its clients, and for how long. All need feature level 3. */
public sealed interface IdentityRequest extends Request {
  /** Has gateways hold the requests for the tables that a restore in place or a swap is about to exchange. */
  record HoldTables(long job) implements IdentityRequest {}

  /** Ends the hold of a reshard that gives up a switch. */
  record ReleaseTables(long job) implements IdentityRequest {}

  /** Answers with an epoch at which a reshard can fence the table that it holds and has suspended. */
  record ReserveEpoch(long job) implements IdentityRequest {}

  /** Makes a tenant's databases one server, or separate ones. Their attachments must have been copied. */
  record ShareDatabases(int tenant, boolean shared) implements IdentityRequest {}

  /** Sets when a branch is dropped; 0 means never. */
  record ExpireBranch(int table, long atMs) implements IdentityRequest {}

  /** See {@link io.pika.core.model.Tenancy#evictAtBytes}. */
  record SetEvictAt(int table, long bytes) implements IdentityRequest {}
}
