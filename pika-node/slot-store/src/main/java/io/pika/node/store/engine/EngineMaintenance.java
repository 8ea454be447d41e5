package io.pika.node.store.engine;

/**
 * Size estimates and compaction controls of a {@link StorageEngine}. Correctness does not depend on them: an engine
 * without local files may report zeros and ignore the requests. Blobs are large values stored apart from their keys.
 * Thread-safe unless stated otherwise.
 */
public interface EngineMaintenance {
  /** One manual compaction. */
  interface Compaction extends AutoCloseable {
    /** Blocks until the range is rewritten without its deleted data. May throw if it is cancelled. */
    void run();

    /** From any thread, before {@link #close}. */
    void cancel();

    @Override
    void close();
  }

  /** How eagerly compactions rewrite blob files. */
  enum BlobCollection {
    OFF, DEFAULT, FORCED
  }

  /** The size of all files, including blobs. */
  long fileBytes();

  /** The share of a range in the files, including deleted data. */
  long fileBytes(EngineRange range);

  /** The blob bytes that {@link #fileBytes(EngineRange)} may overlook. */
  long rangeErrorBytes();

  long blobBytes();

  long blobGarbageBytes();

  long memtableBytes();

  long blockCacheBytes();

  /** The length of a value, read without filling caches; 0 if it is absent or unreadable. */
  int storedLength(byte[] key);

  /** The sequence number of the newest write. */
  long newestWrite();

  /** Whether an open snapshot predates a write, and so keeps what that write deleted. */
  boolean hasSnapshotBefore(long write);

  Compaction newCompaction(EngineRange range);

  /** Removes the files inside a deleted range. One may hold the tombstone: delete the range again afterwards. */
  void deleteFiles(byte[] from, byte[] to);

  void collectBlobs(BlobCollection mode);

  /** Sets the listener that a reading thread calls when {@link #compactForReads} is due. It must not block. */
  void onManyReads(Runnable listener);

  /** Starts a background compaction if it would cost less than recent reads have lost without it. One thread. */
  void compactForReads();
}
