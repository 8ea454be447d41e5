package io.pika.node.server.spi;

import io.pika.core.model.SlotRange;

/** Knows which copies of other nodes' slots are late. */
public interface ReplicaFreshness {
  /** Whether the copy here has all that there was a moment ago. Any thread; a hot path. */
  boolean isFresh(int table, int slot, SlotRange range);
}
