package io.pika.node.store.engine;

import io.pika.node.store.api.StoreOptions;
import java.nio.file.Path;

/** Where a test's engine keeps its data between restarts. */
public interface EngineVolume extends AutoCloseable {
  StorageEngine open(Path directory, StoreOptions options);

  @Override
  default void close() {}
}
