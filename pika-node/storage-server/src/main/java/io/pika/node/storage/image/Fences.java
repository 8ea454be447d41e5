package io.pika.node.storage.image;

import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds a key among the last keys of an index page. It compares eight bytes of each in one array, because following an entry to its key
 * costs several misses of the processor's cache, in each layer of each lookup.
 */
final class Fences {
  private static final int MAX_SLOT = 0xffff;

  private final List<IndexEntry> entries;
  /**
   * What the middle last keys begin with; a few at the ends often belong to another region. Null if they are in several slots, and the slot
   * is then a part of each word.
   */
  private final @Nullable SlotKey prefix;
  private final long[] words;

  Fences(List<IndexEntry> entries) {
    this.entries = entries;
    int margin = entries.size() < 4 ? 0 : Math.ceilDiv(entries.size(), 16);
    prefix = entries.isEmpty()
        ? null
        : commonPrefix(entries.get(margin), entries.get(entries.size() - 1 - margin));
    words = entries.stream().mapToLong(entry -> word(entry.last())).toArray();
  }

  private static @Nullable SlotKey commonPrefix(IndexEntry first, IndexEntry last) {
    int differsAt = Arrays.mismatch(first.lastKey(), last.lastKey());
    return first.lastSlot() == last.lastSlot()
        ? SlotKey.of(first.lastSlot(),
            Arrays.copyOf(first.lastKey(), differsAt < 0 ? first.lastKey().length : differsAt))
        : null;
  }

  /** A smaller word belongs to a smaller key. */
  private long word(SlotKey key) {
    if (prefix == null) {
      return key.slot() >= MAX_SLOT ? -1 : (long) key.slot() << 48 | Keys.word(key.key(), 0) >>> 16;
    }
    int prefixBytes = prefix.key().limit();
    int order = key.slot() == prefix.slot()
        ? Keys.compareStart(key.key(), prefix.key())
        : key.slot() - prefix.slot();
    return order == 0 ? Keys.word(key.key(), prefixBytes) : order < 0 ? 0 : -1;
  }

  /** The number of entries whose bound is below a key. That is exact if the key {@link Keys#isNeverAmbiguous}. */
  int countBefore(SlotKey key) {
    long word = word(key);
    int low = 0;
    for (int high = words.length; low < high;) {
      int middle = (low + high) >>> 1;
      int order = Long.compareUnsigned(words[middle], word);
      if (order < 0 || (order == 0 && entries.get(middle).last().compareTo(key) < 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
