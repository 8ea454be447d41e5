package io.pika.node.store.engine;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An engine whose reads may wait for the network. The store calls the blocking methods, including the inherited ones, only with no slot
 * lock held and never on an event loop. There are two exceptions, which must not block: {@link #snapshot} and its {@code close}, and
 * {@link #get} of a slot header.
 *
 * <p>Blocking calls have a deadline. They fail with a {@link io.pika.node.store.api.StoreException} whose message is shown to the client.
 * The engine may evict anything at any time, because a waiting command keeps what was fetched for it.
 */
public interface RemoteReader extends EngineReader {
  /** A sentinel in the result of {@link #fetchReady}. */
  @SuppressWarnings("MutablePublicArray") // It is empty.
  byte[] NOT_READY = new byte[0];
  /**
   * Like {@link #get}, but never waits for the network.
   *
   * @throws io.pika.node.store.api.CacheMissException if the cache cannot tell
   */
  byte @Nullable [] getCached(byte[] key);

  /**
   * The same, but within a budget it also reads what is at hand without waiting.
   *
   * @param maxBytes a value may be cut to an entry's head if no more is wanted, or be replaced by an {@code EntryStub}
   */
  default byte @Nullable [] getCached(byte[] key, int maxBytes, ReadBudget budget) {
    return getCached(key);
  }

  /**
   * Like {@link #iterate(byte[], byte[], byte[])} within one slot, but never waits for the network. Any method of the iterator except
   * {@code close} may throw {@link io.pika.node.store.api.CacheMissException}; the iterator is then closed. It need not be a snapshot: keys
   * of a batch that commits meanwhile may appear in their old or new state.
   */
  EngineIterator iterateCached(byte[] prefix, byte[] from, byte[] to);

  /** The same, but within a budget it also reads what is at hand without waiting. */
  default EngineIterator iterateCached(byte[] prefix, byte[] from, byte[] to, ReadBudget budget) {
    return iterateCached(prefix, from, to);
  }

  /**
   * Reads whole values of keys in one slot, in as few round trips as possible. Blocks.
   *
   * @param enoughBytes it may stop once the values total this size
   * @param maxValueBytes it stops before a longer value
   * @return the values of the first keys, at least one; null for each absent key
   * @throws LongValueException if the first value is longer
   */
  List<byte @Nullable []> fetch(List<byte[]> keys, int enoughBytes, int maxValueBytes);

  /** Like {@link #fetch}, but each value may be cut to an entry's head. */
  default List<byte @Nullable []> fetchHeads(List<byte[]> keys, int enoughBytes) {
    return fetch(keys, enoughBytes, Integer.MAX_VALUE);
  }

  /**
   * Whether a key is neither cached nor readable in this process, so that it is worth a place in {@link #fetchReady}. A value that is known
   * to be longer than {@code maxBytes} is not. Does not block.
   */
  default boolean needsRequest(byte[] key, int maxBytes) {
    return false;
  }

  /**
   * Reads those keys of one slot that the server has at hand, in one request. Blocks, but not for the object store.
   *
   * @return for each key its whole value, null if it is absent, or {@link #NOT_READY}. Of a longer value the engine caches the head
   */
  default List<byte @Nullable []> fetchReady(List<byte[]> keys, int enoughBytes, int maxValueBytes) {
    return Collections.nCopies(keys.size(), NOT_READY);
  }
}
