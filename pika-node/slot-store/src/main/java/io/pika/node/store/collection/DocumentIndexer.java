package io.pika.node.store.collection;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.KeySpace;
import java.util.List;
import java.util.SequencedMap;

/**
 * Keeps secondary indexes in step with a slot's hashes and JSON documents. The store calls it below the commands, within their
 * records. Its rows are the elements of reserved collections, so they are replicated, copied and flushed like any others.
 */
public interface DocumentIndexer {
  /** The collection with the definitions. Every id below {@link #RESERVED_COLLECTIONS} is the indexer's. */
  long CATALOG = 0;
  long RESERVED_COLLECTIONS = 256;
  /** Deleting a document can log a megabyte of postings, so bulk deletes take no more keys of an indexed slot into one record. */
  int DELETES_PER_RECORD = 16;

  boolean hasIndexes(KeySpace slot);

  /** Brings the rows of these keys up to date. The keys may be gone, or unchanged. */
  void update(KeySpace slot, List<Bytes> keys);

  /**
   * Estimates the stored bytes of the index rows of these keys, from a bounded sample.
   *
   * @param documents hashes and JSON documents, with their own stored bytes
   */
  long storedBytes(KeySpace slot, SequencedMap<Bytes, Long> documents);

  /** Whether {@link #backfill} should run although no step is scheduled. It reads nothing. */
  boolean isBackfillRequested(KeySpace slot);

  /** Indexes some of the keys that were there before their index, or converts their rows. Returns whether more are left. */
  boolean backfill(KeySpace slot);
}
