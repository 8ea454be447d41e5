package io.pika.node.store.api;

/**
 * A walk over elements. What it has passed may be put and deleted meanwhile; what lies ahead may not be changed, and
 * no range may be deleted, before it is closed.
 */
public interface ElementWalk extends AutoCloseable {
  /** To the next element; false: there is none. */
  boolean next();

  byte[] name();

  byte[] value();

  @Override
  void close();

  /** Receives a range of an array, which it must not change or keep. */
  @FunctionalInterface
  interface Sink {
    void accept(byte[] bytes, int from, int to);
  }

  /** A walk over a few elements in memory, which can be read without copying each one. */
  interface InMemory extends ElementWalk {
    int remaining();

    /** An upper bound on the bytes of the next names and values. */
    int maxBytes(int elements);

    void readName(int skippedBytes, Sink sink);

    void readValue(Sink sink);
  }
}
