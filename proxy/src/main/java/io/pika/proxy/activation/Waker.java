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
}
