package io.pika.node.store.engine;

import io.pika.node.store.engine.EngineMaintenance.BlobCollection;

/** The least that an engine may offer: no estimates and no compaction. */
public final class NoMaintenance implements EngineMaintenance {
  @Override
  public long rangeErrorBytes() {
    return 0;
  }

  @Override
  public long blobBytes() {
    return 0;
  }

  @Override
  public long blobGarbageBytes() {
    return 0;
  }

  @Override
  public long memtableBytes() {
    return 0;
  }

  @Override
  public long blockCacheBytes() {
    return 0;
  }

  @Override
  public long newestWrite() {
    return 0;
  }

  @Override
  public long fileBytes() {
    return 0;
  }

  @Override
  public long fileBytes(EngineRange range) {
    return 0;
  }

  @Override
  public int storedLength(byte[] key) {
    return 0;
  }

  @Override
  public boolean hasSnapshotBefore(long write) {
    return false;
  }

  @Override
  public Compaction newCompaction(EngineRange range) {
    return new Compaction() {
      @Override
      public void run() {}

      @Override
      public void cancel() {}

      @Override
      public void close() {}
    };
  }

  @Override
  public void deleteFiles(byte[] from, byte[] to) {}

  @Override
  public void collectBlobs(BlobCollection mode) {}

  @Override
  public void onManyReads(Runnable listener) {}

  @Override
  public void compactForReads() {}
}
