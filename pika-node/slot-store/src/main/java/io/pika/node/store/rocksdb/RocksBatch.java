package io.pika.node.store.rocksdb;

import io.pika.node.store.engine.EngineBatch;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** A native write batch. */
final class RocksBatch implements EngineBatch {
  private static final String FAILED = "cannot build a RocksDB write batch";

  private final RocksEngine engine;
  private final WriteBatch batch;

  RocksBatch(RocksEngine engine, int expectedBytes) {
    this.engine = engine;
    this.batch = new WriteBatch(expectedBytes);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    try {
      batch.put(key, value);
    } catch (RocksDBException e) {
      throw RocksEngine.failure(FAILED, e);
    }
  }

  @Override
  public void delete(byte[] key) {
    try {
      batch.delete(key);
    } catch (RocksDBException e) {
      throw RocksEngine.failure(FAILED, e);
    }
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    try {
      batch.deleteRange(from, to);
    } catch (RocksDBException e) {
      throw RocksEngine.failure(FAILED, e);
    }
  }

  @Override
  public boolean isEmpty() { return batch.count() == 0; }

  @Override
  public long bytes() {
    return batch.getDataSize();
  }

  @Override
  public void commit() {
    engine.write(batch);
  }

  @Override
  public void close() {
    batch.close();
  }
}
