package io.pika.node.storage.server;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.pika.core.rpc.StorageProto.LoadReply;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.table.TableLoader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The sending side of one load: flow control, and keep-alives while the load is queued, sorting or waiting for the object store. */
final class LoadStream implements TableLoader.Replies {
  private static final long KEEP_ALIVE_MS = 500;
  private static final long STALL_TIMEOUT_SECONDS = 30;
  private static final int BUFFERED_BYTES = 1 << 20;

  private final ServerCallStreamObserver<LoadReply> call;
  private final Semaphore changed = new Semaphore(0);
  private final CountDownLatch ended = new CountDownLatch(1);

  /** Must be called before the RPC handler returns. */
  LoadStream(ServerCallStreamObserver<LoadReply> call) {
    this.call = call;
    call.setOnReadyThreshold(BUFFERED_BYTES);
    call.setOnReadyHandler(changed::release);
    call.setOnCancelHandler(() -> {
      ended.countDown();
      changed.release();
    });
  }

  /** Runs until the call ends. */
  void keepAlive() {
    try {
      while (!ended.await(KEEP_ALIVE_MS, TimeUnit.MILLISECONDS)) {
        trySend(LoadReply.getDefaultInstance());
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  boolean isOpen() { return ended.getCount() > 0; }

  @Override
  public void send(LoadReply reply) throws StorageException {
    try {
      while (!trySend(reply)) {
        if (!isOpen() || !changed.tryAcquire(STALL_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw StorageException.unavailable("the compute node stopped reading the table");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StorageException.unavailable("the storage server is stopping");
    }
  }

  private synchronized boolean trySend(LoadReply reply) {
    boolean ready = isOpen() && call.isReady();
    if (ready) {
      call.onNext(reply);
    }
    return ready;
  }

  synchronized void complete() {
    if (isOpen()) {
      ended.countDown();
      call.onCompleted();
    }
  }

  synchronized void fail(StorageException failure) {
    if (isOpen()) {
      ended.countDown();
      Status status = failure.kind() == StorageException.Kind.BROKEN ? Status.DATA_LOSS : Status.ABORTED;
      call.onError(status.withDescription(failure.getMessage()).asException());
    }
  }
}
