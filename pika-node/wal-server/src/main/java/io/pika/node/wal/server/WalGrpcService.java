package io.pika.node.wal.server;

import io.grpc.stub.StreamObserver;
import io.pika.core.rpc.WalBacklogRequest;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReadRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalServiceGrpc;
import io.pika.node.wal.LocalMembers;
import io.pika.node.wal.state.WalState;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Routes the calls of wal.proto to this node's member of the group. */
final class WalGrpcService extends WalServiceGrpc.WalServiceImplBase {
  private static final WalReply NOT_RUNNING = WalGroupService
      .unavailable("its member of the group is not running");

  private final Map<Integer, GroupSupervisor> groups;

  WalGrpcService(Map<Integer, GroupSupervisor> groups) {
    this.groups = groups;
  }

  @Override
  public void execute(WalExecuteRequest request, StreamObserver<WalReply> observer) {
    var _ = execute(request)
        .thenAccept(reply -> send(observer, reply.toBuilder().setAcceptsStreams(true).build()));
  }

  /** Also for append streams. The future never fails. */
  CompletableFuture<WalReply> execute(WalExecuteRequest request) {
    return execute(request, WalGroupService::execute);
  }

  /** See {@link LocalMembers#execute}. */
  CompletableFuture<WalReply> executeLocally(WalExecuteRequest request) {
    return execute(request,
        request.getCommand().hasAppend() ? WalGroupService::executeOnCaller : WalGroupService::execute);
  }

  private CompletableFuture<WalReply> execute(WalExecuteRequest request,
      BiFunction<WalGroupService, WalCommand, CompletableFuture<WalReply>> call) {
    if (!WalState.isWellFormed(request.getCommand())) {
      return CompletableFuture.completedFuture(
          WalReply.newBuilder().setStatus(Status.OUT_OF_ORDER).setMessage("malformed WAL command").build());
    }
    WalGroupService service = service(request.getGroup());
    return service == null
        ? CompletableFuture.completedFuture(NOT_RUNNING)
        : call.apply(service, request.getCommand());
  }

  @Override
  public void read(WalReadRequest request, StreamObserver<WalReply> observer) {
    route(request.getGroup(), observer,
        group -> send(observer, group.read(request.getTable(), request.getOffset())));
  }

  @Override
  public void follow(WalReadRequest request, StreamObserver<WalReply> observer) {
    route(request.getGroup(), observer,
        group -> send(observer, group.follow(request.getTable(), request.getOffset())));
  }

  @Override
  public void backlog(WalBacklogRequest request, StreamObserver<WalReply> observer) {
    route(request.getGroup(), observer, group -> send(observer, group.backlog()));
  }

  private void route(int group, StreamObserver<WalReply> observer, Consumer<WalGroupService> call) {
    WalGroupService service = service(group);
    if (service == null) {
      send(observer, NOT_RUNNING);
    } else {
      call.accept(service);
    }
  }

  @Nullable
  WalGroupService service(int group) {
    GroupSupervisor supervisor = groups.get(group);
    return supervisor == null ? null : supervisor.service();
  }

  private static void send(StreamObserver<WalReply> observer, WalReply reply) {
    observer.onNext(reply);
    observer.onCompleted();
  }
}
