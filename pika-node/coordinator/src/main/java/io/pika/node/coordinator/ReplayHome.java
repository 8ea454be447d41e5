package io.pika.node.coordinator;

import io.pika.node.transaction.protocol.Message;
import io.pika.proxy.protocol.Reply;
import java.util.concurrent.CompletableFuture;

/** The local slot that stores the reply of a request which a gateway may replay. It is the transaction's primary. */
public interface ReplayHome {
  int slot();

  /** Whether this node still leads the slot in the request's epoch. Only then does a replay fence the request. */
  boolean isLed();

  /** Runs DECIDE in the request's epoch unless a replay has overtaken it, and stores the reply in the same record. */
  CompletableFuture<Delivery> decide(Message.Decide decide, Reply reply);
}
