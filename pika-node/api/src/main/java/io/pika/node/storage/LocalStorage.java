package io.pika.node.storage;

import io.pika.core.rpc.ReadsProto.ReadHeader;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The storage server in this process. Its methods never wait, so they may be called on an event loop. Thread-safe. */
public interface LocalStorage {
  /**
   * A row without its key, null for an absent key, or {@link TableReads.Row#NOT_READY}.
   *
   * @param minWalRecovery the last recovery of the table's WAL group that the caller knows
   */
  TableReads.@Nullable Row get(int table, int minWalRecovery, TableReads.At at, byte[] key,
      int maxValueBytes);

  /**
   * Queues a get that may wait for the disk, and whose limits bound its reply. Its rows lack their keys. The result is null if the read has
   * failed or is not served this way; a call then retries it, or explains the failure. Cancelling it drops a read that is still queued.
   */
  Future<@Nullable List<TableReads.@Nullable Row>> submit(ReadHeader get, List<byte[]> keys);

  /** Null if not even the first row is ready. */
  TableReads.@Nullable Page scan(int table, int minWalRecovery, TableReads.At at, TableReads.Range range,
      TableReads.Limits limits);
}
