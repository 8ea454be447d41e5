package io.pika.node.wal.server;

import io.grpc.stub.StreamObserver;
import io.pika.core.rpc.WalBacklogRequest;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReadRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalServiceGrpc;
import io.pika.node.wal.state.WalState;
import java.util.Map;
import java.util.function.Consumer;

/** Routes the calls of wal.proto to this node's member of the group. */
final class WalGrpcService extends WalServiceGrpc.WalServiceImplBase {
  private final Map<Integer, GroupSupervisor> groups;

  WalGrpcService(Map<Integer, GroupSupervisor> groups) {
    this.groups = groups;
  }

  @Override
  public void execute(WalExecuteRequest request, StreamObserver<WalReply> observer) {
    if (!WalState.isWellFormed(request.getCommand())) {
      send(observer,
          WalReply.newBuilder().setStatus(Status.OUT_OF_ORDER).setMessage("malformed WAL command").build());
      return;
    }
    route(request.getGroup(), observer, group -> {
      var _ = group.execute(request.getCommand()).thenAccept(reply -> send(observer, reply));
    });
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
    GroupSupervisor supervisor = groups.get(group);
    WalGroupService service = supervisor == null ? null : supervisor.service();
    if (service == null) {
      send(observer, WalGroupService.unavailable("its member of the group is not running"));
    } else {
      call.accept(service);
    }
  }

  private static void send(StreamObserver<WalReply> observer, WalReply reply) {
    observer.onNext(reply);
    observer.onCompleted();
  }
}
