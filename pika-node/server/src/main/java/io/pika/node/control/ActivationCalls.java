package io.pika.node.control;

import io.pika.core.rpc.ComputeReport;
import io.pika.core.rpc.CreateDatabaseRequest;
import io.pika.core.rpc.OpenViewReply;
import io.pika.core.rpc.OpenViewRequest;
import io.pika.core.rpc.Seen;
import io.pika.core.rpc.StoredBytesReply;
import io.pika.core.rpc.StoredBytesRequest;
import io.pika.core.rpc.SwapDatabasesReply;
import io.pika.core.rpc.SwapDatabasesRequest;
import io.pika.core.rpc.WakeTableReply;
import io.pika.core.rpc.WakeTableRequest;
import io.pika.proxy.activation.Waker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** The manager calls that wake and suspend serverless tables. None blocks; callers keep at most one of a kind in flight per table. */
public final class ActivationCalls implements Waker, ManagerDatabases {
  private interface Call<T> {
    T make(NodeIdentity self) throws ManagerRefusal, ManagerUnreachable;
  }

  private final ManagerClient manager;
  private final IdentityKeeper identity;
  private final Supplier<Seen> seen;

  ActivationCalls(ManagerClient manager, IdentityKeeper identity, Supplier<Seen> seen) {
    this.manager = manager;
    this.identity = identity;
    this.seen = seen;
  }

  @Override
  public CompletableFuture<WakeTableReply> wake(int table) {
    return makeRoom(table, 0);
  }

  @Override
  public CompletableFuture<WakeTableReply> makeRoom(int table, long requestBytes) {
    return start(self -> manager.wake(WakeTableRequest.newBuilder().setClusterId(self.clusterId())
        .setNodeId(self.nodeId()).setTable(table).setRequestBytes(requestBytes).build()));
  }

  @Override
  public CompletableFuture<SwapDatabasesReply> swap(int tenant, int first, int second, String requestId) {
    return start(self -> manager.swapDatabases(
        SwapDatabasesRequest.newBuilder().setClusterId(self.clusterId()).setNodeId(self.nodeId())
            .setSeen(seen.get()).setTenant(tenant).setFirst(first).setSecond(second).setRequestId(requestId)
            .build()));
  }

  @Override
  public CompletableFuture<OpenViewReply> openView(int table, long atMs) {
    return start(self -> manager
        .openView(OpenViewRequest.newBuilder().setClusterId(self.clusterId()).setNodeId(self.nodeId())
            .setSeen(seen.get()).setTable(table).setAtMs(atMs).build()));
  }

  @Override
  public CompletableFuture<StoredBytesReply> storedBytes(List<Integer> tables) {
    return start(self -> manager
        .storedBytes(StoredBytesRequest.newBuilder().setClusterId(self.clusterId()).setNodeId(self.nodeId())
            .addAllTables(tables).build()));
  }

  @Override
  public CompletableFuture<String> create(int tenant, int database) {
    return start(
        self -> manager.createDatabase(CreateDatabaseRequest.newBuilder().setClusterId(self.clusterId())
            .setNodeId(self.nodeId()).setSeen(seen.get()).setTenant(tenant).setDatabase(database).build())
            .getRefusal());
  }

  /** Adds this node's identity. */
  public CompletableFuture<?> report(ComputeReport report) {
    return start(self -> manager
        .report(report.toBuilder().setClusterId(self.clusterId()).setNodeId(self.nodeId()).build()));
  }

  private <T> CompletableFuture<T> start(Call<T> call) {
    return CompletableFuture.supplyAsync(() -> {
      try {
        return call.make(identity.identity());
      } catch (ManagerRefusal | ManagerUnreachable failure) {
        throw new CompletionException(failure);
      }
    }, Thread::startVirtualThread);
  }
}
