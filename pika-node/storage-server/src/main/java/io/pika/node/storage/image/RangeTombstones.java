package io.pika.node.storage.image;

import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The range deletes that cover the current key of an ascending scan. */
final class RangeTombstones {
  /** Sequence by range end. A range inside a newer one is dropped, so sequences fall as ends rise. */
  private final TreeMap<ByteBuffer, Long> open = new TreeMap<>(Keys::compare);
  private int slot = -1;

  /** Moves the scan, and returns the sequence of the newest range that covers the key, or 0. */
  long advance(int toSlot, ByteBuffer key) {
    if (toSlot != slot) {
      open.clear();
      slot = toSlot;
    }
    while (!open.isEmpty() && Keys.compare(open.firstKey(), key) <= 0) {
      open.pollFirstEntry();
    }
    return open.isEmpty() ? 0 : open.firstEntry().getValue();
  }

  /** Adds a range that starts at the current key. */
  void add(ByteBuffer end, long sequence) {
    Map.Entry<ByteBuffer, Long> longer = open.ceilingEntry(end);
    if (longer != null && longer.getValue() > sequence) {
      return;
    }
    Map.Entry<ByteBuffer, Long> shorter = open.floorEntry(end);
    while (shorter != null && shorter.getValue() < sequence) {
      open.remove(shorter.getKey());
      shorter = open.floorEntry(end);
    }
    open.put(end, sequence);
  }

  /** Where the ranges that cover the current key end, or null if there are none. */
  @Nullable
  SlotKey end() {
    return open.isEmpty() ? null : new SlotKey(slot, open.lastKey());
  }
}
