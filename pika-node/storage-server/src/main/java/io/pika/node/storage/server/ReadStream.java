package io.pika.node.storage.server;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.pika.core.rpc.ReadsProto.ReadReply;
import io.pika.node.storage.StorageException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The sending side of one call, with flow control. Thread-safe. */
final class ReadStream {
  private static final long STALL_TIMEOUT_SECONDS = 10;
  private static final int BUFFERED_BYTES = 512 << 10;

  private final ServerCallStreamObserver<ReadReply> call;
  private final Semaphore changed = new Semaphore(0);
  private volatile boolean open = true;

  /** Must be called before the RPC handler returns. */
  ReadStream(ServerCallStreamObserver<ReadReply> call) {
    this.call = call;
    call.setOnReadyThreshold(BUFFERED_BYTES);
    call.setOnReadyHandler(changed::release);
    call.setOnCancelHandler(() -> {
      open = false;
      changed.release();
    });
  }

  boolean isOpen() { return open; }

  /** A failure ends the call, so the client never gets a reply with a gap. */
  void send(ReadReply reply) throws StorageException {
    try {
      while (!trySend(reply)) {
        if (!open || !changed.tryAcquire(STALL_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw abort("the compute node stopped reading");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw abort("the storage server is stopping");
    }
  }

  private StorageException abort(String reason) {
    StorageException failure = StorageException.unavailable(reason);
    fail(failure);
    return failure;
  }

  synchronized boolean trySend(ReadReply reply) {
    boolean ready = open && call.isReady();
    if (ready) {
      call.onNext(reply);
    }
    return ready;
  }

  synchronized void complete(ReadReply last) {
    if (open) {
      open = false;
      call.onNext(last);
      call.onCompleted();
    }
  }

  synchronized void fail(StorageException failure) {
    if (open) {
      open = false;
      Status status = failure.kind() == StorageException.Kind.BROKEN ? Status.DATA_LOSS : Status.ABORTED;
      call.onError(status.withDescription(failure.getMessage()).asException());
    }
  }
}
