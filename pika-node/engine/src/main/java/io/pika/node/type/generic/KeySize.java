package io.pika.node.type.generic;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.list.ListNames;
import io.pika.node.type.stream.StreamNames;
import io.pika.node.type.zset.SortedSet;
import org.jspecify.annotations.Nullable;

/** About how many bytes a key has, with its elements, as they are stored: the first and the last of them stand for all. */
public final class KeySize {
  private static final int LOOKED_AT = 16;
  private static final byte[] ALL = Elements.FROM_START;

  private KeySize() {}

  public static long bytes(KeySpace keys, byte[] key, Entry entry) {
    long own = (long) key.length + entry.value().length;
    if (!entry.isCollection()) {
      return own;
    }
    Elements elements = keys.elements(entry.head().id());
    double each = switch (entry.type()) {
      case Entry.PAGED_STRING, Entry.BLOOM -> 1; // as if no page were missing
      case Entry.LIST -> average(elements, ALL, ListNames.ELEMENTS_TO);
      case Entry.ZSET -> 2 * average(elements, SortedSet.MEMBERS_FROM, SortedSet.MEMBERS_TO); // once more by score
      case Entry.STREAM -> average(elements, StreamNames.ENTRIES, StreamNames.ENTRIES_END);
      default -> average(elements, ALL, null);
    };
    return own + Math.round(each * entry.head().size());
  }

  private static double average(Elements elements, byte[] from, byte @Nullable [] to) {
    long bytes = 0;
    int count = 0;
    for (int end = 0; end < 2; end++) {
      try (ElementWalk walk = end == 0 ? elements.walk(from, to) : elements.walkBack(from, to)) {
        for (int i = 0; i < LOOKED_AT && walk.next(); i++) {
          bytes += walk.name().length + walk.value().length;
          count++;
        }
      }
    }
    return count == 0 ? 0 : (double) bytes / count;
  }
}
