package io.pika.manager.jobs.objects;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.pika.core.rpc.ManagerObjectServiceGrpc;
import io.pika.core.rpc.ManagerObjectServiceGrpc.ManagerObjectServiceBlockingStub;
import io.pika.core.rpc.ObjectsProto.GetObjectReply;
import io.pika.core.rpc.ObjectsProto.ListObjectsRequest;
import io.pika.core.rpc.ObjectsProto.ObjectRequest;
import io.pika.core.rpc.ObjectsProto.PutObjectRequest;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.NodeChannels;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reaches the objects through a storage server. It does not encrypt. */
public final class StorageObjects implements ManagerObjects {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Supplier<Channel> server;
  /** Empty for this cluster. */
  private final String cluster;

  /** The supplier is asked for each call, and throws a StatusRuntimeException if there is no server. */
  public StorageObjects(Supplier<Channel> server) {
    this(server, "");
  }

  private StorageObjects(Supplier<Channel> server, String cluster) {
    this.server = server;
    this.cluster = cluster;
  }

  /** A view whose reads and listings are of another cluster's objects in the same store. */
  public StorageObjects readingFrom(String otherCluster) {
    return new StorageObjects(server, otherCluster);
  }

  /** Through any live storage server. */
  public static StorageObjects of(Term term, NodeChannels channels) {
    return new StorageObjects(() -> channels.to(term.state(), term.serverless().anyStorageServer()
        .orElseThrow(() -> NodeChannels.unavailable("no storage server is available"))));
  }

  /** Whether a failure came from the server or the store, and not from the content of an object. */
  public static boolean isUnavailable(IOException failure) {
    return failure.getCause() instanceof StatusRuntimeException status && NodeChannels.isRetryable(status);
  }

  @Override
  public boolean put(String name, byte[] content) throws IOException {
    return call(stub -> stub.putIfAbsent(
        PutObjectRequest.newBuilder().setName(name).setContent(ByteString.copyFrom(content)).build()))
        .getCreated();
  }

  @Override
  public Optional<byte[]> get(String name) throws IOException {
    GetObjectReply reply = call(
        stub -> stub.get(ObjectRequest.newBuilder().setCluster(cluster).setName(name).build()));
    return reply.hasContent() ? Optional.of(reply.getContent().toByteArray()) : Optional.empty();
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws IOException {
    return call(stub -> stub
        .list(ListObjectsRequest.newBuilder().setCluster(cluster).setPrefix(prefix).setAfter(after)
            .setLimit(limit).build()))
        .getNamesList();
  }

  @Override
  public void delete(String name) throws IOException {
    call(stub -> stub.delete(ObjectRequest.newBuilder().setName(name).build()));
  }

  private <T> T call(Function<ManagerObjectServiceBlockingStub, T> request) throws IOException {
    try {
      return request.apply(ManagerObjectServiceGrpc.newBlockingStub(server.get())
          .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    } catch (StatusRuntimeException e) {
      throw new IOException(NodeChannels.describe(e), e);
    }
  }
}
