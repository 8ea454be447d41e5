package io.pika.node.store.engine;

/** Changes that are applied atomically and in order. Arguments are copied. One thread. */
public interface EngineBatch extends AutoCloseable {
  void put(byte[] key, byte[] value);

  void delete(byte[] key);

  /**
   * Deletes a range of keys.
   *
   * @param to exclusive
   */
  void deleteRange(byte[] from, byte[] to);

  boolean isEmpty();

  /** The approximate size of the changes. */
  long bytes();

  /** Makes the changes visible; {@link StorageEngine#flush} makes them durable. May block for backpressure. */
  void commit();

  /** Frees the batch and discards uncommitted changes. */
  @Override
  void close();
}
