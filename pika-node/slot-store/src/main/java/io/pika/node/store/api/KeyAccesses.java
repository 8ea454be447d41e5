package io.pika.node.store.api;

import java.util.OptionalInt;

/** Hears of the keys that commands use in one table, for eviction. Called under a slot's lock, on a hot path. */
public interface KeyAccesses {
  /** A key was looked up. The hash is that of {@code SlotStatistics.hash}. */
  void used(long hash, long nowMs);

  /** A key was written. That adds nothing to its frequency: the command has looked it up, or it is new. */
  void stored(long hash, long nowMs);

  /** The table may have grown. */
  void written();

  /** What OBJECT FREQ answers; empty unless the table evicts by frequency. */
  OptionalInt frequency(long hash, long nowMs);
}
