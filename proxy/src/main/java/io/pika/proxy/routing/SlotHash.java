package io.pika.proxy.routing;

import io.pika.core.model.HashSlots;
import io.pika.core.model.Partitioner;
import java.util.List;

/** {@link HashSlots} for callers that have a slot count and no table. Requests are routed by their table's {@link Partitioner}. */
public final class SlotHash {
  public static final int SEVERAL = Partitioner.SEVERAL;

  private SlotHash() {}

  public static int slot(byte[] key, int slots) {
    return slot(key, 0, key.length, slots);
  }

  public static int slot(byte[] bytes, int from, int to, int slots) {
    return HashSlots.slot(bytes, from, to, slots);
  }

  /** See {@link Partitioner#common}. */
  public static int common(List<byte[]> keys, int slots) {
    return new HashSlots(slots).common(keys);
  }
}
