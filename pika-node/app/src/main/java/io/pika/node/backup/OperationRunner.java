package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupAnswer.State;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.node.storage.StorageException;
import io.pika.node.store.SlotImage;
import io.pika.node.store.api.TableGoneException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the operations that the manager polls, and cancels those that it has abandoned. Thread-safe. */
final class OperationRunner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OperationRunner.class);
  private static final long POLL_MS = 250;
  private static final long ABANDONED_NANOS = Duration.ofSeconds(20).toNanos();
  private static final int MAX_QUEUED = 256;

  interface Handler {
    BackupAnswer.Builder run(BackupOrder order, Progress progress) throws StorageException, GapException;
  }

  private record Operation(Future<BackupAnswer.Builder> result, Progress progress, AtomicLong polledNanos) {}

  private final Handler handler;
  private final Map<String, Operation> operations = new ConcurrentHashMap<>();
  /** Separate pools, so that copying a table delays neither archives nor listings. */
  private final ExecutorService copies = pool("backup-copy", 2);
  private final ExecutorService archives = pool("backup-archive", 2);
  private final ExecutorService metadata = pool("backup-catalog", 4);
  /** Transactions wait for these, so they never queue behind the object store. */
  private final ExecutorService cuts = pool("backup-cut", 16);

  OperationRunner(Handler handler) {
    this.handler = handler;
  }

  private static ExecutorService pool(String name, int threads) {
    var pool = new ThreadPoolExecutor(threads, threads, 1, TimeUnit.MINUTES,
        new ArrayBlockingQueue<>(MAX_QUEUED),
        Thread.ofPlatform().daemon().name(name + "-", 1).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Starts the operation if it is new, and waits briefly for its result. */
  BackupAnswer poll(BackupOrder order) throws InterruptedException {
    Operation operation;
    try {
      operation = operations.computeIfAbsent(order.getId(), _ -> start(order));
    } catch (RejectedExecutionException full) {
      return failure(State.UNAVAILABLE, "too many backup operations are waiting").build();
    }
    operation.polledNanos.set(System.nanoTime());
    BackupAnswer.Builder answer;
    try {
      answer = operation.result.get(POLL_MS, TimeUnit.MILLISECONDS).clone();
    } catch (TimeoutException running) {
      return operation.progress.addTo(BackupAnswer.newBuilder());
    } catch (ExecutionException failed) {
      answer = failure(Objects.requireNonNull(failed.getCause()));
    }
    operations.remove(order.getId());
    return operation.progress.addTo(answer);
  }

  private Operation start(BackupOrder order) {
    ExecutorService pool = switch (order.getOperationCase()) {
      case CAPTURE, VERIFY, REPLAY, LOAD -> copies;
      case CUT -> cuts;
      case READ_LOG, APPEND -> archives;
      case COMMIT, LIST, DESCRIBE, DELETE, LIST_PENDING, DISCARD, STORE_KEYRINGS, MARK_STORE, FIND_MARKER,
          OPERATION_NOT_SET ->
        metadata;
    };
    Progress progress = new Progress();
    return new Operation(pool.submit(() -> {
      progress.checkNotCancelled();
      return handler.run(order, progress);
    }), progress, new AtomicLong(System.nanoTime()));
  }

  private static BackupAnswer.Builder failure(Throwable cause) {
    State state = switch (cause) {
      case GapException _ -> State.GAP;
      case StorageException e -> e.kind() == StorageException.Kind.BROKEN ? State.BROKEN : State.UNAVAILABLE;
      case TableGoneException _,SlotImage.ClosedException _ -> State.UNAVAILABLE;
      default -> {
        LOG.error("A backup operation failed", cause);
        yield State.BROKEN;
      }
    };
    return failure(state, Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
  }

  private static BackupAnswer.Builder failure(State state, String error) {
    return BackupAnswer.newBuilder().setState(state).setError(error);
  }

  void cancelAbandoned() {
    operations.forEach((id, operation) -> {
      if (System.nanoTime() - operation.polledNanos.get() > ABANDONED_NANOS) {
        operations.remove(id);
        operation.progress.cancel();
      }
    });
  }

  /** Waits for the operations that use the store, which is closed next. */
  @Override
  public void close() {
    List.of(copies, archives, metadata, cuts).forEach(ExecutorService::shutdown);
    operations.values().forEach(operation -> operation.progress.cancel());
    try {
      copies.awaitTermination(5, TimeUnit.SECONDS);
      cuts.awaitTermination(5, TimeUnit.SECONDS);
      archives.awaitTermination(5, TimeUnit.SECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
