package io.pika.node.storage.server;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.rpc.TieringStatus;
import io.pika.node.fairness.FairExecutor;
import io.pika.node.objectstore.GuardedObjectStore;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Counts requests, errors and bytes, signals failures to the probe, and lets other reads run while one waits for the store. */
final class MeteredObjectStore implements ObjectStore, GuardedObjectStore.Observer, MeterBinder {
  private record Operation(String name, LongAdder requests, LongAdder errors, LongAdder bytes) {
    Operation(String name) {
      this(name, new LongAdder(), new LongAdder(), new LongAdder());
    }
  }

  /** The S3 client collects a response and copies it, and the reader decodes it. */
  private static final long COPIES = 3;

  private final ObjectStore store;
  private final Runnable onFailure;
  private final Operation puts = new Operation("put");
  private final Operation gets = new Operation("get");
  private final Operation lists = new Operation("list");
  private final Operation deletes = new Operation("delete");

  MeteredObjectStore(ObjectStore store, Runnable onFailure) {
    this.store = store;
    this.onFailure = onFailure;
  }

  @Override
  public String location() {
    return store.location();
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    puts.requests().increment();
    try {
      boolean created = store.putIfAbsent(key, content);
      puts.bytes().add(content.remaining());
      return created;
    } catch (ObjectStoreException e) {
      throw failed(puts, e);
    }
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    try (FairExecutor.Wait _ = beginWait(COPIES * length)) {
      gets.requests().increment();
      try {
        byte[] range = store.get(key, offset, length);
        gets.bytes().add(range.length);
        return range;
      } catch (ObjectStoreException e) {
        throw failed(gets, e);
      }
    }
  }

  private static FairExecutor.Wait beginWait(long bytes) throws ObjectStoreException {
    try {
      FairExecutor.Wait wait = FairExecutor.beginWait(bytes);
      if (wait == null) {
        throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE,
            "too many large downloads are running; try again");
      }
      return wait;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "the read was interrupted");
    }
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    lists.requests().increment();
    try (FairExecutor.Wait _ = beginWait(0)) {
      return store.list(prefix);
    } catch (ObjectStoreException e) {
      throw failed(lists, e);
    }
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    lists.requests().increment();
    try (FairExecutor.Wait _ = beginWait(0)) {
      return store.list(prefix, after, limit);
    } catch (ObjectStoreException e) {
      throw failed(lists, e);
    }
  }

  @Override
  public List<String> listDirectories(String prefix) throws ObjectStoreException {
    lists.requests().increment();
    try {
      return store.listDirectories(prefix);
    } catch (ObjectStoreException e) {
      throw failed(lists, e);
    }
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    deletes.requests().increment();
    try {
      store.delete(key);
    } catch (ObjectStoreException e) {
      throw failed(deletes, e);
    }
  }

  @Override
  public void deleteAll(List<String> keys) throws ObjectStoreException {
    deletes.requests().increment();
    try {
      store.deleteAll(keys);
    } catch (ObjectStoreException e) {
      throw failed(deletes, e);
    }
  }

  @Override
  public String warning() throws ObjectStoreException {
    return store.warning();
  }

  @Override
  public void markerRead() {
    gets.requests().increment();
  }

  /** The request may be one of the node's backups, which are not counted here. */
  @Override
  public void storeRefused() {
    onFailure.run();
  }

  void addTo(TieringStatus.Builder status) {
    List.of(puts, gets, lists, deletes)
        .forEach(each -> status.putRequests(each.name(), each.requests().sum()));
    status.setUploadedBytes(puts.bytes().sum()).setDownloadedBytes(gets.bytes().sum());
  }

  private ObjectStoreException failed(Operation operation, ObjectStoreException e) {
    operation.errors().increment();
    if (e.kind() != ObjectStoreException.Kind.NOT_FOUND) {
      onFailure.run();
    }
    return e;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    for (Operation each : List.of(puts, gets, lists, deletes)) {
      FunctionCounter.builder("pika_object_store_requests", each.requests(), LongAdder::sum)
          .tag("operation", each.name())
          .description("Object store requests, not counting the S3 client's retries and further list pages")
          .register(registry);
      FunctionCounter.builder("pika_object_store_errors", each.errors(), LongAdder::sum)
          .tag("operation", each.name())
          .description("Object store requests that failed").register(registry);
    }
    for (Operation each : List.of(puts, gets)) {
      FunctionCounter.builder("pika_object_store_bytes", each.bytes(), LongAdder::sum)
          .tag("operation", each.name())
          .description("Bytes uploaded and downloaded").register(registry);
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
