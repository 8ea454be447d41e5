package io.pika.node.control;

import io.pika.core.rpc.OpenViewReply;
import io.pika.core.rpc.StoredBytesReply;
import io.pika.core.rpc.SwapDatabasesReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a client's commands ask of the manager about its databases. No method blocks, and each fails if no manager answers in time. */
public interface ManagerDatabases {
  /** For a process without a manager. */
  ManagerDatabases NONE = (_, _) -> CompletableFuture.completedFuture("this node has no manager");

  /** Creates one of a tenant's numbered databases. Idempotent. Yields the reason for a refusal, or an empty string. */
  CompletableFuture<String> create(int tenant, int database);

  /** Starts to exchange two databases, or checks the exchange that this id has started. */
  default CompletableFuture<SwapDatabasesReply> swap(int tenant, int first, int second, String requestId) {
    return CompletableFuture
        .completedFuture(SwapDatabasesReply.newBuilder().setRefusal("this node has no manager").build());
  }

  /** Creates the view of a table at a time, or renews its lease. */
  default CompletableFuture<OpenViewReply> openView(int table, long atMs) {
    return CompletableFuture
        .completedFuture(OpenViewReply.newBuilder().setRefusal("this node has no manager").build());
  }

  /** The last measured sizes of these tables. */
  default CompletableFuture<StoredBytesReply> storedBytes(List<Integer> tables) {
    return CompletableFuture.completedFuture(StoredBytesReply.getDefaultInstance());
  }

  default CompletableFuture<Long> storedBytesOf(int table) {
    return storedBytes(List.of(table)).thenApply(StoredBytesReply::getBytes);
  }
}
