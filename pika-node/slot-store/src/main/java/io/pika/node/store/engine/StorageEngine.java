package io.pika.node.store.engine;

import io.pika.node.admission.AdmissionController;
import java.util.Optional;

/**
 * The ordered key-value engine below the write buffer. It needs no write-ahead log, because the store replays the
 * node log. A crash must leave a prefix of the committed batches, each whole, including all that {@link #flush}
 * covered.
 *
 * <p>Thread-safe. Failures are {@link io.pika.node.store.api.StoreException}s of kind DISK.
 */
public interface StorageEngine extends EngineReader, AutoCloseable {
  /**
   * Starts an empty write batch.
   *
   * @param expectedBytes a capacity hint
   */
  EngineBatch newBatch(int expectedBytes);

  default EngineBatch newBatch() {
    return newBatch(0);
  }

  /** Empty if the engine takes only batches. */
  default Optional<EngineFile> newFile() {
    return Optional.empty();
  }

  /** False if the engine cannot tell what a table holds. The store then refuses its slots instead of treating them as empty. */
  default boolean serves(int table) {
    return true;
  }

  /** Called under a slot's lock: its next batch will hold exactly the records that the node log has now. Does not block. */
  default void memtableFrozen(byte[] prefix) {}

  /** Blocks until all committed batches would survive a power loss. */
  void flush();

  EngineMaintenance maintenance();

  /** Lets the controller pace the engine's own threads. Its reviews must end before the engine is closed. */
  default void submitTo(AdmissionController admission) {
    // An engine without background work has nothing to pace.
  }

  /** Does not flush: unflushed batches may be lost, as in a crash. */
  @Override
  void close();
}
