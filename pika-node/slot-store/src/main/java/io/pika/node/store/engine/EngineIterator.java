package io.pika.node.store.engine;

import java.util.Arrays;

/** A position in a bounded range of keys. Seek first; step and read only while it is {@link #valid}. One thread. */
public interface EngineIterator extends AutoCloseable {
  /** For a range that is known to be empty. */
  EngineIterator EMPTY = new EngineIterator() {
    @Override
    public void seek(byte[] key) {}

    @Override
    public void seekBefore(byte[] key) {}

    @Override
    public void next() {}

    @Override
    public void previous() {}

    @Override
    public boolean valid() {
      return false;
    }

    @Override
    public byte[] key() {
      throw new IllegalStateException("there is no key here");
    }

    @Override
    public byte[] value() {
      throw new IllegalStateException("there is no key here");
    }

    @Override
    public void close() {}
  };

  /** Moves to the first key at or after this one. */
  void seek(byte[] key);

  /** Moves to the last key strictly before this one. */
  void seekBefore(byte[] key);

  void next();

  void previous();

  /** False once it has moved past either end. */
  boolean valid();

  byte[] key();

  byte[] value();

  default int valueLength() {
    return value().length;
  }

  /** The value, truncated to the given length. */
  default byte[] value(int maxBytes) {
    byte[] value = value();
    return value.length <= maxBytes ? value : Arrays.copyOf(value, maxBytes);
  }

  @Override
  void close();
}
