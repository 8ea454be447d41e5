package io.pika.node.store.engine;

class MapEngineTest extends StorageEngineContract {
  MapEngineTest() {
    super(new MapEngine.Volume());
  }
}
