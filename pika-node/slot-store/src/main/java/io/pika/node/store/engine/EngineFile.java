package io.pika.node.store.engine;

/** Sorted entries that are written beside the engine and then added as one file, so that no flush or compaction rewrites them. One thread. */
public interface EngineFile extends AutoCloseable {
  /** Keys must ascend. Returns false, and adds nothing, for an entry that belongs in a {@link EngineBatch}. */
  boolean offer(byte[] key, byte[] value);

  /** Of the keys and values added so far. */
  long bytes();

  /** Completes and syncs the file, which must have an entry. */
  void seal();

  /** Brings a sealed file into the page cache, and calls back after each step. */
  void warm(Runnable afterStep);

  /** Makes a sealed file's entries visible and durable, possibly ahead of batches that were committed but not flushed. */
  void ingest();

  /** Discards the entries unless they were ingested. */
  @Override
  void close();
}
