package io.pika.node.store.rocksdb;

import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.engine.EngineVolume;
import io.pika.node.store.engine.StorageEngine;
import java.nio.file.Path;
import org.rocksdb.Env;
import org.rocksdb.RocksMemEnv;

/** RocksDB on an in-memory file system. */
public final class RocksMemoryVolume implements EngineVolume {
  private final Env files = new RocksMemEnv(Env.getDefault());

  @Override
  public StorageEngine open(Path directory, StoreOptions options) {
    return new RocksEngine(directory, options, files);
  }

  @Override
  public void close() {
    files.close();
  }
}
