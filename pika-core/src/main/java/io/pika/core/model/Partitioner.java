package io.pika.core.model;

import java.util.List;

/** Maps a table's keys to its slots. Immutable. */
public sealed interface Partitioner permits HashSlots, KeyRanges {
  /** Stands for a slot where keys lie in more than one. */
  int SEVERAL = -1;

  /** The slot of the key in this part of an array. A hot path: no allocation. */
  int slot(byte[] bytes, int from, int to);

  /** Positive, and grows whenever a key of the table maps to another slot than before. */
  int version();

  /** Includes slots that own no keys. */
  int slots();

  default int slot(byte[] key) {
    return slot(key, 0, key.length);
  }

  /** The slot of all these keys; 0 if there are none, {@link #SEVERAL} if they differ. */
  default int common(List<byte[]> keys) {
    int common = keys.isEmpty() ? 0 : slot(keys.getFirst());
    return keys.stream().allMatch(key -> slot(key) == common) ? common : SEVERAL;
  }
}
