package io.pika.node.storage;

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

  /** Null if not even the first row is ready. */
  TableReads.@Nullable Page scan(int table, int minWalRecovery, TableReads.At at, TableReads.Range range,
      TableReads.Limits limits);
}
