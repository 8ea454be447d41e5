package io.pika.node.coordinator;

import io.pika.core.model.Table;
import io.pika.node.transaction.protocol.Message;
import java.util.concurrent.CompletableFuture;

/** Carries messages to the leaders of slots. Thread-safe. */
public interface Transport {
  /** Sends a message once, to the leader and epoch that {@code table} names. Does not block. The result never completes exceptionally. */
  CompletableFuture<Delivery> send(Table table, int slot, Message message, long timeoutMs);

  /** Blocks until the future completes or the time is up. Coordinators block only here, so a simulation can schedule them. */
  void await(CompletableFuture<?> future, long timeoutMs);
}
