package io.pika.manager.rest;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.pika.core.grpc.SecretCheck;
import io.pika.core.rpc.HistoryProto.BranchReply;
import io.pika.core.rpc.HistoryProto.BranchRequest;
import io.pika.core.rpc.HistoryProto.BucketTable;
import io.pika.core.rpc.HistoryProto.DeletePrefixReply;
import io.pika.core.rpc.HistoryProto.DeletePrefixRequest;
import io.pika.core.rpc.HistoryProto.ListTablesReply;
import io.pika.core.rpc.HistoryProto.ListTablesRequest;
import io.pika.core.rpc.HistoryProto.PutDescriptorReply;
import io.pika.core.rpc.HistoryProto.PutDescriptorRequest;
import io.pika.core.rpc.HistoryProto.StoredState;
import io.pika.core.rpc.HistoryProto.Window;
import io.pika.core.rpc.HistoryProto.WindowRequest;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.rpc.TableHistoryGrpc;
import io.pika.core.settings.HostPort;
import io.pika.manager.jobs.task.Descriptors;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A storage server's history service on a loopback port. Every source has 42 keys at epoch 7, and a window of one hour. */
public final class FakeStorage extends TableHistoryGrpc.TableHistoryImplBase implements AutoCloseable {
  static final long NOW_MS = Instant.parse("2027-01-15T08:00:00Z").toEpochMilli();
  private static final StoredState DATA = StoredState.newBuilder().setEpoch(7).setKeys(42)
      .setTimeMs(NOW_MS - 5000).build();

  public final Map<Integer, TableDescriptor> descriptors = new ConcurrentHashMap<>();
  public final NavigableMap<String, BucketTable> bucket = new ConcurrentSkipListMap<>();
  /** The outcome of calls that write. */
  public volatile Status writes = Status.OK;
  /** False for a server of 0.3.0, which does not check tables. */
  public volatile boolean checks = true;
  private final Server server;

  public FakeStorage() throws IOException {
    server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .addService(this)
        .intercept(new SecretCheck(SecretCheck.ofNodes("", "cluster-of-the-test"))).build().start();
  }

  public HostPort address() {
    return new HostPort(InetAddress.getLoopbackAddress().getHostAddress(), server.getPort());
  }

  public void store(String prefix, TableDescriptor.Builder descriptor) {
    BucketTable.Builder table = BucketTable.newBuilder().setPrefix(prefix).setState(DATA);
    table.getTableDescriptorBuilder().setContent(descriptor.build().toByteString());
    bucket.put(prefix, table.build());
  }

  @Override
  public void branch(BranchRequest request, StreamObserver<BranchReply> replies) {
    if (admits(replies)) {
      bucket.computeIfPresent(request.getSourcePrefix(),
          (prefix, table) -> table.toBuilder().addRecoveredAs(request.getTargetPrefix()).build());
      reply(replies, BranchReply.newBuilder().setChecked(checks)
          .setCreated(DATA.toBuilder().setOriginTimeMs(request.getAtMs() == 0 ? NOW_MS : request.getAtMs()))
          .build());
    }
  }

  @Override
  public void getWindow(WindowRequest request, StreamObserver<Window> replies) {
    reply(replies,
        Window.newBuilder().setFromMs(NOW_MS - 3_600_000).setToMs(NOW_MS).setUploaded(DATA).build());
  }

  @Override
  public void putDescriptor(PutDescriptorRequest request, StreamObserver<PutDescriptorReply> replies) {
    if (admits(replies)) {
      descriptors.put(request.getTable(), Descriptors.parse(request.getTableDescriptor().getContent()));
      reply(replies, PutDescriptorReply.getDefaultInstance());
    }
  }

  /** One table per page. */
  @Override
  public void listTables(ListTablesRequest request, StreamObserver<ListTablesReply> replies) {
    Map.Entry<String, BucketTable> next = bucket.higherEntry(request.getAfter());
    reply(replies, next == null
        ? ListTablesReply.getDefaultInstance()
        : ListTablesReply.newBuilder().addTables(next.getValue()).setNext(next.getKey()).build());
  }

  @Override
  public void deletePrefix(DeletePrefixRequest request, StreamObserver<DeletePrefixReply> replies) {
    reply(replies,
        DeletePrefixReply.newBuilder().setDone(bucket.remove(request.getPrefix()) == null).build());
  }

  private boolean admits(StreamObserver<?> replies) {
    Status outcome = writes;
    if (!outcome.isOk()) {
      replies.onError(outcome.asRuntimeException());
    }
    return outcome.isOk();
  }

  private static <T> void reply(StreamObserver<T> replies, T reply) {
    replies.onNext(reply);
    replies.onCompleted();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
