package io.pika.node.storage.server;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.rpc.StorageProto.LoadReply;
import io.pika.core.rpc.StorageProto.LoadRequest;
import io.pika.core.rpc.TableStorageGrpc;
import io.pika.node.storage.StorageException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the loads of waking tables on a bounded pool. */
final class LoadService extends TableStorageGrpc.TableStorageImplBase implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LoadService.class);
  private static final int THREADS = 8;
  private static final int MAX_QUEUED = 256;

  private final TableScheduler tables;
  private final ExecutorService pool = Pools.create("storage-load", THREADS, MAX_QUEUED);
  private final Set<LoadStream> streams = ConcurrentHashMap.newKeySet();
  private final LongAdder loads = new LongAdder();
  private final LongAdder errors = new LongAdder();

  LoadService(TableScheduler tables) {
    this.tables = tables;
  }

  @Override
  public void load(LoadRequest request, StreamObserver<LoadReply> replies) {
    LoadStream stream = new LoadStream((ServerCallStreamObserver<LoadReply>) replies);
    loads.increment();
    streams.add(stream);
    try {
      pool.execute(() -> run(request, stream));
      Thread.startVirtualThread(stream::keepAlive);
    } catch (RejectedExecutionException e) {
      streams.remove(stream);
      fail(stream, StorageException.unavailable("the storage server is overloaded or stopping"));
    }
  }

  private void run(LoadRequest request, LoadStream stream) {
    try {
      if (stream.isOpen()) {
        tables.worker(request.getTable())
            .orElseThrow(
                () -> StorageException.unavailable("the table is not assigned to this storage server"))
            .load(request.getWalOffset(), stream);
        stream.complete();
      }
    } catch (StorageException e) {
      fail(stream, e);
    } catch (RuntimeException e) {
      LOG.error("Cannot load table {}", request.getTable(), e);
      fail(stream, StorageException.from(e));
    } finally {
      streams.remove(stream);
    }
  }

  private void fail(LoadStream stream, StorageException failure) {
    errors.increment();
    stream.fail(failure);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika_storage_loads", loads, LongAdder::sum)
        .description("Table loads requested by compute nodes").register(registry);
    FunctionCounter.builder("pika_storage_load_errors", errors, LongAdder::sum)
        .description("Table loads that failed").register(registry);
  }

  @Override
  public void close() {
    Pools.stop(pool);
    streams.forEach(stream -> stream.fail(StorageException.unavailable("the storage server is stopping")));
  }
}
