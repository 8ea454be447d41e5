package io.pika.node.server.spi;

import java.util.concurrent.CompletableFuture;

/** Asks the manager for one of a tenant's numbered databases. */
public interface DatabaseCreator {
  /** For a process without a manager. */
  DatabaseCreator NONE = (_, _) -> CompletableFuture.completedFuture("this node has no manager");

  /** Idempotent; must not block. Yields the reason for a refusal, or an empty string. Fails if no manager answers in time. */
  CompletableFuture<String> create(int tenant, int database);
}
