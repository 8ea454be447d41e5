package io.pika.node.storage;

import io.pika.core.model.Table;

/** What a storage server tells and asks about storage quotas. Any thread; never blocks. */
public interface StorageMeter {
  void stored(int table, long bytes);

  boolean isOverQuota(Table table);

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
