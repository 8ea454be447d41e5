package io.pika.node.store.format;

/**
 * Collection ids, unique within a slot. 44 bits last for a million records per second for half a year.
 *
 * <pre>| index of the creating record u44 | ordinal within that record u20 |</pre>
 */
public final class CollectionIds {
  private static final int ORDINAL_BITS = 20;
  public static final int MAX_PER_RECORD = 1 << ORDINAL_BITS;

  private CollectionIds() {}

  public static long of(long recordIndex, int ordinal) {
    return recordIndex << ORDINAL_BITS | ordinal;
  }

  public static long recordIndex(long collection) {
    return collection >>> ORDINAL_BITS;
  }
}
