package io.pika.node.storage;

import io.pika.core.model.Table;

/** What a storage server tells and asks about storage quotas. Any thread; never blocks. */
public interface StorageMeter {
  void stored(int table, long bytes);

  boolean isOverQuota(Table table);

  /** More object store requests were made for a table. Writes are PUT and LIST, which S3 prices alike. */
  default void requested(int table, long writes, long reads) {}

  /** The size above which the table evicts; 0 if it never does. */
  default long evictAtBytes(int table) {
    return 0;
  }

  /** For a server without a manager. */
  record None() implements StorageMeter {
    @Override
    public void stored(int table, long bytes) {}

    @Override
    public boolean isOverQuota(Table table) {
      return false;
    }
  }
}
