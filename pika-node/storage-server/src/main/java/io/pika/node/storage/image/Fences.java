package io.pika.node.storage.image;

import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds a key among the last keys of an index page. It compares eight bytes of each in one array, because following an entry to its key
 * costs several misses of the processor's cache, in each layer of each lookup.
 */
final class Fences {
  private static final int MAX_SLOT = 0xffff;
  /** This object, and the headers and padding of its arrays. */
  private static final int OBJECT_BYTES = 72;

  private final IndexNode page;
  /**
   * What the middle last keys begin with; a few at the ends often belong to another region. Null if they are in several slots, and the slot
   * is then a part of each word.
   */
  private final byte @Nullable [] prefix;
  private final int prefixSlot;
  private final long[] words;

  Fences(IndexNode page) {
    this.page = page;
    int size = page.size();
    int margin = size < 4 ? 0 : Math.ceilDiv(size, 16);
    SlotKey first = size == 0 ? SlotKey.MIN : page.last(margin);
    prefix = size == 0 ? null : commonPrefix(first, page.last(size - 1 - margin));
    prefixSlot = first.slot();
    words = new long[size];
    for (int i = 0; i < size; i++) {
      words[i] = word(page.last(i));
    }
  }

  private static byte @Nullable [] commonPrefix(SlotKey first, SlotKey last) {
    int differsAt = first.key().mismatch(last.key());
    return first.slot() == last.slot()
        ? Keys.copy(differsAt < 0 ? first.key() : first.key().slice(0, differsAt))
        : null;
  }

  /** A smaller word belongs to a smaller key. */
  private long word(SlotKey key) {
    if (prefix == null) {
      return key.slot() >= MAX_SLOT ? -1 : (long) key.slot() << 48 | Keys.word(key.key(), 0) >>> 16;
    }
    int order = key.slot() == prefixSlot
        ? compareStart(key.key(), prefix, 0, prefix.length)
        : key.slot() - prefixSlot;
    return order == 0 ? Keys.word(key.key(), prefix.length) : order < 0 ? 0 : -1;
  }

  /** {@link Keys#compareStart} for a prefix that is part of an array. */
  static int compareStart(ByteBuffer key, byte[] bytes, int from, int length) {
    int common = Math.min(length, key.limit());
    for (int at = 0; at < common; at++) {
      if (key.get(at) != bytes[from + at]) {
        return Byte.compareUnsigned(key.get(at), bytes[from + at]);
      }
    }
    return common == length ? 0 : -1;
  }

  /** The number of entries whose bound is below a key. That is exact if the key {@link Keys#isNeverAmbiguous}. */
  int countBefore(SlotKey key) {
    long word = word(key);
    int low = 0;
    for (int high = words.length; low < high;) {
      int middle = (low + high) >>> 1;
      int order = Long.compareUnsigned(words[middle], word);
      if (order < 0 || (order == 0 && page.endsBefore(middle, key))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  int heapBytes() {
    return OBJECT_BYTES + words.length * Long.BYTES + (prefix == null ? 0 : prefix.length);
  }
}
