package io.pika.node.store.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of one slot's keys, in byte order.
 *
 * @param keys what the filter accepted
 * @param last the last key that was looked at, accepted or not: go on after it; null: the slot is at its end
 * @param looked how many keys were looked at
 */
public record ScanPage(List<byte[]> keys, byte @Nullable [] last, int looked) {
  // A compact constructor loses the annotation in the class file.
  public ScanPage(List<byte[]> keys, byte @Nullable [] last, int looked) {
    this.keys = List.copyOf(keys);
    this.last = last;
    this.looked = looked;
  }
}
