package io.pika.core.model;

import io.pika.core.bytes.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Which keys of a parent slot go to its new child.
 *
 * @param boundary the child's first key; empty in a hash table
 */
public record SlotSplit(int parent, int child, Bytes boundary) {
  public static SlotSplit ofHash(int child) {
    return new SlotSplit(Table.origin(child), child, Bytes.EMPTY);
  }

  /** Null if a range table is not about to get this slot. */
  public static @Nullable SlotSplit of(Table table, int child) {
    KeyRanges ranges = table.keyRanges();
    if (ranges == null) {
      return ofHash(child);
    }
    return child == table.slots() && ranges.change() instanceof RangeChange.Split split
        ? new SlotSplit(ranges.splitParent(), child, split.at())
        : null;
  }

  /** In a hash table, the modulus that separates the two slots; in a range table, the slot count after the split. */
  public int slots() {
    return boundary.size() == 0 ? 2 * Integer.highestOneBit(child) : child + 1;
  }

  public boolean goesToChild(byte[] key) {
    return boundary.size() == 0
        ? HashSlots.slot(key, 0, key.length, slots()) == child
        : Arrays.compareUnsigned(key, boundary.array()) >= 0;
  }
}
