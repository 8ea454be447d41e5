package io.pika.node.store.remote;

import static java.util.Objects.requireNonNull;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.engine.ReadBudget;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Calls the storage servers, counts the calls and turns their failures into {@link StoreException}s. Thread-safe. */
final class MeteredReads {
  final LongAdder hits = new LongAdder();
  final LongAdder misses = new LongAdder();
  final LongAdder requests = new LongAdder();
  final LongAdder bytes = new LongAdder();
  final LongAdder nanos = new LongAdder();
  final LongAdder errors = new LongAdder();
  private final TableReads reads;

  private interface Call<T> {
    T run() throws StorageException;
  }

  MeteredReads(TableReads reads) {
    this.reads = reads;
  }

  List<TableReads.@Nullable Row> get(TableReads.At at, List<byte[]> keys, int enoughBytes,
      int maxValueBytes) {
    List<TableReads.@Nullable Row> rows = call(
        () -> reads.get(at, keys, new TableReads.Limits(keys.size(), enoughBytes, maxValueBytes)));
    rows.forEach(this::count);
    return rows;
  }

  TableReads.Page scan(TableReads.At at, TableReads.Range range, TableReads.Limits limits) {
    TableReads.Page page = call(() -> reads.scan(at, range, limits));
    page.rows().forEach(this::count);
    return page;
  }

  /** See {@link TableReads#getReady}. */
  List<TableReads.@Nullable Row> getReady(TableReads.At at, List<byte[]> keys, int enoughBytes,
      int maxValueBytes) {
    List<TableReads.@Nullable Row> rows = call(
        () -> reads.getReady(at, keys, new TableReads.Limits(keys.size(), enoughBytes, maxValueBytes)));
    rows.forEach(this::count);
    return rows;
  }

  boolean isLocal() { return reads.isLocal(); }

  /** Never blocks. Throws a {@link CacheMissException} if the row is not ready. */
  TableReads.@Nullable Row getNow(TableReads.At at, byte[] key, int maxValueBytes, ReadBudget budget) {
    long started = System.nanoTime();
    TableReads.Row row = reads.getNow(at, key, maxValueBytes);
    endDirectRead(started, row == null || row.isReady(), budget);
    count(row);
    return row;
  }

  /** Never blocks. Throws a {@link CacheMissException} if the first row is not ready. */
  TableReads.Page scanNow(TableReads.At at, TableReads.Range range, TableReads.Limits limits,
      ReadBudget budget) {
    long started = System.nanoTime();
    TableReads.Page page = reads.scanNow(at, range, limits);
    endDirectRead(started, page != null, budget);
    requireNonNull(page).rows().forEach(this::count);
    return page;
  }

  private void endDirectRead(long startedNanos, boolean wasReady, ReadBudget budget) {
    long tookNanos = System.nanoTime() - startedNanos;
    budget.chargeRead(tookNanos);
    if (!wasReady) {
      throw miss();
    }
    misses.increment();
    requests.increment();
    nanos.add(tookNanos);
  }

  CacheMissException miss() {
    misses.increment();
    return new CacheMissException();
  }

  private void count(TableReads.@Nullable Row row) {
    bytes.add(row == null ? 0 : (long) row.key().length + row.value().length);
  }

  private <T> T call(Call<T> call) {
    long started = System.nanoTime();
    try {
      return call.run();
    } catch (StorageException error) {
      // A prefetch that was cancelled has not failed.
      errors.add(Thread.currentThread().isInterrupted() ? 0 : 1);
      throw new StoreException(StoreException.Kind.REMOTE, String.valueOf(error.getMessage()), error);
    } finally {
      requests.increment();
      nanos.add(System.nanoTime() - started);
    }
  }
}
