package io.pika.node.coordinator;

import io.pika.core.model.Table;
import io.pika.node.engine.task.Slot;
import io.pika.node.transaction.protocol.Message;
import java.util.concurrent.CompletableFuture;

/** Carries messages to the leaders of slots. Thread-safe. */
public interface Transport {
  /** Sends a message once, to the leader and epoch that {@code table} names. Does not block. The result never completes exceptionally. */
  CompletableFuture<Delivery> send(Table table, int slot, Message message, long timeoutMs);

  /**
   * Like {@link #send}, to a slot of another table of the same tenant, which this node need not know and which may have to wake first. A
   * table that is gone answers as one that has never seen the transaction.
   */
  default CompletableFuture<Delivery> sendAcross(int fromTable, Slot slot, Message message, long timeoutMs) {
    return CompletableFuture.completedFuture(Delivery.Unanswered.REFUSED);
  }

  /** Blocks until the future completes or the time is up. Coordinators block only here, so a simulation can schedule them. */
  void await(CompletableFuture<?> future, long timeoutMs);
}
