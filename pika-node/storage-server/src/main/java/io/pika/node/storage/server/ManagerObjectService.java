package io.pika.node.storage.server;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.pika.core.rpc.ManagerObjectServiceGrpc;
import io.pika.core.rpc.ObjectsProto.DeleteObjectReply;
import io.pika.core.rpc.ObjectsProto.GetObjectReply;
import io.pika.core.rpc.ObjectsProto.ListObjectsReply;
import io.pika.core.rpc.ObjectsProto.ListObjectsRequest;
import io.pika.core.rpc.ObjectsProto.ObjectRequest;
import io.pika.core.rpc.ObjectsProto.PutObjectReply;
import io.pika.core.rpc.ObjectsProto.PutObjectRequest;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.ObjectStoreException;
import java.util.concurrent.Semaphore;

/** Stores the manager's objects, which are opaque here. Each call blocks its own virtual thread. */
final class ManagerObjectService extends ManagerObjectServiceGrpc.ManagerObjectServiceImplBase {
  private static final int MAX_OBJECT_BYTES = 3 << 20;
  private static final int MAX_PAGE = 1000;
  private static final int MAX_CALLS = 8;

  private interface Call<T> {
    T run() throws ObjectStoreException;
  }

  private final ObjectStore objects;
  private final String root;
  private final Semaphore calls = new Semaphore(MAX_CALLS);

  ManagerObjectService(ObjectStore objects, String clusterId) {
    this.objects = objects;
    this.root = clusterId + "/manager/";
  }

  @Override
  public void putIfAbsent(PutObjectRequest request, StreamObserver<PutObjectReply> reply) {
    answer(reply, () -> {
      require(request.getContent().size() <= MAX_OBJECT_BYTES, "the object is larger than 3 MiB");
      boolean created = objects.putIfAbsent(root + request.getName(),
          request.getContent().asReadOnlyByteBuffer());
      return PutObjectReply.newBuilder().setCreated(created).build();
    });
  }

  @Override
  public void get(ObjectRequest request, StreamObserver<GetObjectReply> reply) {
    answer(reply, () -> {
      try {
        return GetObjectReply.newBuilder()
            .setContent(ByteString
                .copyFrom(objects.get(rootOf(request.getCluster()) + request.getName(), 0, MAX_OBJECT_BYTES)))
            .build();
      } catch (ObjectStoreException e) {
        if (e.kind() != ObjectStoreException.Kind.NOT_FOUND) {
          throw e;
        }
        return GetObjectReply.getDefaultInstance();
      }
    });
  }

  @Override
  public void list(ListObjectsRequest request, StreamObserver<ListObjectsReply> reply) {
    answer(reply, () -> {
      require(request.getLimit() > 0 && request.getLimit() <= MAX_PAGE, "the limit must be 1 to " + MAX_PAGE);
      String listed = rootOf(request.getCluster());
      String after = request.getAfter().isEmpty() ? "" : listed + request.getAfter();
      ListObjectsReply.Builder page = ListObjectsReply.newBuilder();
      objects.list(listed + request.getPrefix(), after, request.getLimit())
          .forEach(key -> page.addNames(key.substring(listed.length())));
      return page.build();
    });
  }

  @Override
  public void delete(ObjectRequest request, StreamObserver<DeleteObjectReply> reply) {
    answer(reply, () -> {
      objects.delete(root + request.getName());
      return DeleteObjectReply.getDefaultInstance();
    });
  }

  /** A standby reads the checkpoints of its primary. */
  private String rootOf(String cluster) {
    require(cluster.matches("[\\w-]*"), "that is not a cluster id");
    return cluster.isEmpty() ? root : cluster + "/manager/";
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  private <T> void answer(StreamObserver<T> reply, Call<T> call) {
    if (!calls.tryAcquire()) {
      reply.onError(Status.UNAVAILABLE.withDescription("the storage server is overloaded").asException());
      return;
    }
    try {
      reply.onNext(call.run());
      reply.onCompleted();
    } catch (IllegalArgumentException invalid) {
      reply.onError(Status.INVALID_ARGUMENT.withDescription(invalid.getMessage()).asException());
    } catch (ObjectStoreException e) {
      reply.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).asException());
    } finally {
      calls.release();
    }
  }
}
