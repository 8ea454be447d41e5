package io.pika.node.store.engine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The read side of a {@link StorageEngine}, and all that slots and caches know of it. Keys are ordered as unsigned
 * bytes. Each starts with its table and slot, so an implementation can serve slots from different places.
 *
 * <p>Thread-safe; calls may block. A read sees every batch committed before it. Data that cannot be read is a
 * {@link io.pika.node.store.api.StoreException}, never an absent key. The caller owns the returned arrays.
 */
public interface EngineReader extends KeyReader {
  /**
   * Reads keys in order until their values total {@code enoughBytes}. Called with no slot lock held, to fill the row
   * cache before commands run.
   *
   * @param buffer scratch space; longer values are truncated to its length
   * @param enoughBytes positive
   * @return a mutable list with the values of the first keys, null for each absent key
   */
  List<byte @Nullable []> getSome(List<byte[]> keys, byte[] buffer, int enoughBytes);

  /**
   * Iterates over [from, to) under a prefix, as of this call. Bounds, seek targets and returned keys omit the prefix.
   */
  @Override
  EngineIterator iterate(byte[] prefix, byte[] from, byte[] to);

  default EngineIterator iterate(byte[] from, byte[] to) {
    return iterate(new byte[0], from, to);
  }

  /** Pins the current contents of the keys under a prefix. Close the snapshot before the engine. */
  EngineSnapshot snapshot(byte[] prefix);

  /** The recent latency of one lookup. The node moves slow reads off its event loops. Does not block. */
  long usualReadNanos();

  /** Whether a single lookup may currently take far longer than usual. Does not block. */
  boolean mayStall();
}
