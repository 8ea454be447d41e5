package io.pika.node.store.engine;

/** The keys under one prefix at one instant. Any thread, but do not close it during {@link #iterate}. */
public interface EngineSnapshot extends AutoCloseable {
  /** Iterates over [from, to). Bounds, seek targets and returned keys omit the prefix. */
  EngineIterator iterate(byte[] from, byte[] to);

  @Override
  void close();
}
