package io.pika.node.store;

import io.pika.node.store.api.stats.RemoteStats;

/** The page caches of a compute node's attached tables. Thread-safe. */
public interface PageCaches {
  /** Bounds a table's cache until it is detached. Does nothing if it is not attached. */
  void limit(int table, long bytes);

  /** {@link RemoteStats#NONE} if the table is not attached. */
  RemoteStats stats(int table);
}
