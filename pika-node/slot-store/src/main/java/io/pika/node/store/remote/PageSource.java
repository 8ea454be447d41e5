package io.pika.node.store.remote;

import io.pika.node.storage.TableReads;

/** Where a {@link PageIterator} reads: the cache alone, which throws a miss, or a snapshot, which blocks. */
interface PageSource {
  /** The page at which a scan of a non-empty range starts. It may extend beyond the range. */
  Page page(TableReads.Range rest);

  /** The same with values, except those that are too long to read ahead. */
  Page pageWithValues(TableReads.Range rest);

  /** The value of a key that exists. */
  byte[] longValue(byte[] key);

  /** The failure if a page with values lacks a key that the page before it had. */
  default RuntimeException keyVanished() {
    return RemoteSnapshot.inconsistent();
  }
}
