package io.pika.node.storage.server;

import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.node.storage.LocalStorage;
import io.pika.node.storage.TableReads;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.read.KeyRange;
import io.pika.node.storage.read.TableReader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Serves the compute node of the same process without a call: on its own threads, as far as that needs no waiting. Thread-safe. */
final class DirectReads implements LocalStorage {
  private final OpenTables tables;
  private final Pool pool;
  private final LongAdder reads = new LongAdder();

  /** Runs the gets that wait. */
  interface Pool {
    /** See {@link LocalStorage#submit}. */
    Future<@Nullable List<TableReads.@Nullable Row>> submit(ReadHeader get, List<ByteBuffer> keys);
  }

  DirectReads(OpenTables tables, Pool pool) {
    this.tables = tables;
    this.pool = pool;
  }

  @Override
  public Future<@Nullable List<TableReads.@Nullable Row>> submit(ReadHeader get, List<byte[]> keys) {
    return pool.submit(get, keys.stream().map(ByteBuffer::wrap).toList());
  }

  @Override
  public TableReads.@Nullable Row get(int table, int minWalRecovery, TableReads.At at, byte[] key,
      int maxValueBytes) {
    TableReader reader = tables.find(table, minWalRecovery);
    if (reader == null) {
      return TableReads.Row.NOT_READY;
    }
    RowList found = RowList.forGet(new TableReads.Limits(1, 1, maxValueBytes));
    reader.getReady(at, List.of(ByteBuffer.wrap(key)), ReadMode.IMMEDIATE, found, found::skip);
    TableReads.Row row = found.rows.getFirst();
    if (row == null || row.isReady()) {
      reads.increment();
    }
    return row;
  }

  @Override
  public TableReads.@Nullable Page scan(int table, int minWalRecovery, TableReads.At at,
      TableReads.Range range, TableReads.Limits limits) {
    TableReader reader = tables.find(table, minWalRecovery);
    if (reader == null) {
      return null;
    }
    RowList found = RowList.forScan(limits);
    boolean complete = reader.scanReady(at,
        new KeyRange(ByteBuffer.wrap(range.from()), ByteBuffer.wrap(range.to()), range.direction()), found);
    if (!complete && found.isEmpty()) {
      return null;
    }
    reads.increment();
    return new TableReads.Page(found.rows.stream().map(Objects::requireNonNull).toList(), complete);
  }

  long count() {
    return reads.sum();
  }
}
