package io.pika.node.store.api;

import io.pika.core.model.KeySpan;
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

  /** A filter that accepts no key outside a span, which lets a scan seek to its start and stop at its end. */
  record Within(KeySpan span, KeyFilter filter) implements KeyFilter {
    @Override
    public boolean accepts(byte[] key, byte type) {
      return filter.accepts(key, type);
    }

    @Override
    public boolean accepts(byte[] key, byte type, IntConsumer patternSteps) {
      return filter.accepts(key, type, patternSteps);
    }
  }
}
