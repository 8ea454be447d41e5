package io.pika.node.store.api;

import io.pika.core.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive live keys of a slot, without their long values.
 *
 * @param next where the next page starts; null at the end of the slot
 */
public record KeySamples(List<Sample> keys, @Nullable Bytes next) {
  public KeySamples {
    keys = List.copyOf(keys);
  }

  /**
   * One key.
   *
   * @param valueBytes the length of what its entry stores
   * @param entry null if it was not read. All of the key's data is then in those bytes
   */
  public record Sample(Bytes key, KeyHead head, int valueBytes, @Nullable Entry entry) {}
}
