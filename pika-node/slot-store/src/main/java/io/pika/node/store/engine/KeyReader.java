package io.pika.node.store.engine;

import org.jspecify.annotations.Nullable;

/** The reads that a command makes below the write buffer. Keys are ordered as unsigned bytes and start with their table and slot. */
public interface KeyReader {
  /** Returns null if the key is absent. */
  byte @Nullable [] get(byte[] key);

  /** Iterates over [from, to) under a prefix. Bounds, seek targets and returned keys omit the prefix. */
  EngineIterator iterate(byte[] prefix, byte[] from, byte[] to);

  /** The same for a caller that needs only the first bytes of each value. The rest may be cut off. */
  default EngineIterator iterate(byte[] prefix, byte[] from, byte[] to, int maxValueBytes) {
    return iterate(prefix, from, to);
  }
}
