package io.pika.proxy.activation;

import io.pika.core.rpc.WakeTableReply;
import java.util.concurrent.CompletableFuture;

/** Asks the manager to assign a compute node to a serverless table. */
public interface Waker {
  /** For a process without a manager: refuses every call. */
  Waker NONE = _ -> CompletableFuture
      .completedFuture(WakeTableReply.newBuilder().setRefusal("this node has no manager").build());

  /** Idempotent; must not block. The future fails if no manager answers within the call's deadline. */
  CompletableFuture<WakeTableReply> wake(int table);

  /**
   * Asks whether the table's shared node accepts a request of this size, and for a dedicated node if not. Like {@link #wake} otherwise.
   * After an empty reply, the request is sent as it is.
   */
  default CompletableFuture<WakeTableReply> makeRoom(int table, long requestBytes) {
    return CompletableFuture.completedFuture(WakeTableReply.getDefaultInstance());
  }
}
