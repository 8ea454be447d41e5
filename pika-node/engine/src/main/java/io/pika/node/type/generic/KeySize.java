package io.pika.node.type.generic;

import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySamples;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.list.ListNames;
import io.pika.node.type.stream.StreamRows;
import io.pika.node.type.zset.SortedSet;
import org.jspecify.annotations.Nullable;

/** About how many bytes a key has, with all its rows. The first and the last rows of each kind stand for all. */
public final class KeySize {
  private static final int LOOKED_AT = 16;
  private static final byte[] ALL = Elements.FROM_START;
  /** The shortest page of any type. */
  private static final int MIN_PAGE_BYTES = 256;
  /** The offsets of an element within its key's entry. */
  private static final int PACKED_ELEMENT_BYTES = 2 * Short.BYTES;

  private final KeySpace keys;
  private final int rowBytes;

  private KeySize(KeySpace keys, int rowBytes) {
    this.keys = keys;
    this.rowBytes = rowBytes;
  }

  /** Names and values only. */
  public static long bytes(KeySpace keys, byte[] key, Entry entry) {
    return new KeySize(keys, 0).of(key, entry);
  }

  /** As a storage server meters it: also the overhead of each row, and the expiry index. Search indexes are not included. */
  public static long storedBytes(KeySpace keys, KeySamples.Sample sample) {
    byte[] key = sample.key().array();
    Entry entry = sample.entry();
    boolean isListed = sample.head().expires()
        || (entry != null && entry.isCollection() && entry.head().cleanup() != null);
    long own = entry == null
        ? (long) key.length + sample.valueBytes()
        : new KeySize(keys, Elements.ROW_BYTES).of(key, entry);
    return Elements.ROW_BYTES + 1 + own + (isListed ? Elements.ROW_BYTES + key.length : 0);
  }

  private long of(byte[] key, Entry entry) {
    long own = (long) key.length + entry.value().length;
    if (!entry.isCollection()) {
      return own;
    }
    CollectionHead head = entry.head();
    Elements elements = keys.elements(head.id());
    return own + fieldExpiries(head) + switch (entry.type()) {
      case Entry.PAGED_STRING, Entry.BLOOM, Entry.PAGED_JSON ->
        rowBytes == 0 ? head.size() : pages(elements, head.size());
      case Entry.LIST -> rows(elements, ALL, ListNames.ELEMENTS_TO, head.size());
      case Entry.ZSET -> (elements.isPacked() ? 1 : 2) // once more by score
          * rows(elements, SortedSet.MEMBERS_FROM, SortedSet.MEMBERS_TO, head.size());
      case Entry.STREAM -> StreamRows.of(head, elements).stream().mapToLong(
          kind -> rows(elements, new byte[]{kind.prefix()}, new byte[]{(byte) (kind.prefix() + 1)},
              kind.count()))
          .sum();
      default -> rows(elements, ALL, null, head.size());
    };
  }

  /** Each has a row by field and one by time. */
  private long fieldExpiries(CollectionHead head) {
    return head.cleanup() instanceof Cleanup.ExpiringFields fields
        ? rows(keys.elements(fields.index()), ALL, null, 2 * fields.count())
        : 0;
  }

  /** A value with more than a few pages counts as if none were missing. */
  private long pages(Elements elements, long length) {
    long bytes = 0;
    int pageBytes = MIN_PAGE_BYTES;
    try (ElementWalk walk = elements.walk(ALL, null)) {
      for (int i = 0; walk.next(); i++) {
        if (i == LOOKED_AT) {
          return length + length / pageBytes * (rowBytes + Integer.BYTES);
        }
        bytes += (long) rowBytes + walk.name().length + walk.value().length;
        pageBytes = Math.max(pageBytes, walk.value().length);
      }
    }
    return bytes;
  }

  private long rows(Elements elements, byte[] from, byte @Nullable [] to, long count) {
    long bytes = 0;
    long seen = 0;
    for (int end = 0; end < 2 && seen < count; end++) {
      try (ElementWalk walk = end == 0 ? elements.walk(from, to) : elements.walkBack(from, to)) {
        for (int i = 0; i < LOOKED_AT && seen < count && walk.next(); i++) {
          bytes += (long) walk.name().length + walk.value().length;
          seen++;
        }
      }
    }
    int overhead = elements.isPacked() ? Math.min(rowBytes, PACKED_ELEMENT_BYTES) : rowBytes;
    return seen == 0 ? 0 : Math.round((double) bytes / (double) seen * (double) count) + count * overhead;
  }
}
