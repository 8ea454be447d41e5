package io.pika.node.store.rocksdb;

import io.pika.node.store.engine.StorageEngineContract;

class RocksEngineTest extends StorageEngineContract {
  RocksEngineTest() {
    super(RocksEngine::new);
  }
}
