package io.pika.node.store.api;

import java.util.function.IntConsumer;

/** Which keys a scan hands out. Called under the slot's lock: short, without blocking. */
public interface KeyFilter {
  KeyFilter ALL = (key, type) -> true;

  /** The key is read only; the type is a code of {@link Entry}. */
  boolean accepts(byte[] key, byte type);

  /** @param patternSteps told of the steps that matching a pattern takes; may throw */
  default boolean accepts(byte[] key, byte type, IntConsumer patternSteps) {
    return accepts(key, type);
  }
}
