package io.pika.node.storage.entry;

import java.nio.ByteBuffer;

/** Unsigned byte order for keys in buffers at position 0, and the shortened keys of the index. The constants are part of the format. */
public final class Keys {
  private static final int BOUND_BYTES = 512;
  private static final int VERSION_1_BOUND_BYTES = 128;
  /** An element's key is {@code | 0x02 | collection u64 | name |}. */
  private static final byte ELEMENT = 0x02;
  private static final int COLLECTION_BYTES = 1 + Long.BYTES;

  private Keys() {}

  public static int compare(ByteBuffer left, ByteBuffer right) {
    int at = left.mismatch(right);
    return at < 0 || at == left.limit() || at == right.limit()
        ? left.limit() - right.limit()
        : Byte.compareUnsigned(left.get(at), right.get(at));
  }

  /** Like {@link #compare}, but 0 for any key that starts with the prefix. */
  public static int compareStart(ByteBuffer key, ByteBuffer prefix) {
    int at = key.mismatch(prefix);
    if (at < 0 || at == prefix.limit()) {
      return 0;
    }
    return at == key.limit() ? -1 : Byte.compareUnsigned(key.get(at), prefix.get(at));
  }

  /** Eight bytes of a key, big-endian and padded with zeros. */
  public static long word(ByteBuffer key, int from) {
    if (from + Long.BYTES <= key.limit()) {
      return key.getLong(from);
    }
    long word = 0;
    for (int at = from; at < from + Long.BYTES; at++) {
      word = word << Byte.SIZE | (at < key.limit() ? Byte.toUnsignedLong(key.get(at)) : 0);
    }
    return word;
  }

  public static byte[] copy(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.limit()];
    bytes.get(0, copy);
    return copy;
  }

  /** What the index keeps of a key. */
  public static byte[] bound(ByteBuffer key) {
    return copy(key.slice(0, Math.min(key.limit(), BOUND_BYTES)));
  }

  /** Whether a bound may be shorter than its key. A layer can have chunks of both versions. */
  public static boolean mayBeCut(ByteBuffer bound) {
    return bound.limit() == BOUND_BYTES || bound.limit() == VERSION_1_BOUND_BYTES;
  }

  /** Whether a bound that this release has made is certainly the whole key. */
  public static boolean isWhole(ByteBuffer bound) {
    return bound.limit() < BOUND_BYTES;
  }

  /** Whether only the whole key behind a bound can tell its order to another key. */
  public static boolean isAmbiguous(ByteBuffer key, ByteBuffer bound) {
    return mayBeCut(bound) && key.limit() >= bound.limit() && key.slice(0, bound.limit()).equals(bound);
  }

  /** Whether a key is certainly greater than the key behind a bound. */
  public static boolean isAfter(ByteBuffer key, ByteBuffer bound) {
    return compare(key, bound) > 0 && !isAmbiguous(key, bound);
  }

  /** Whether every bound can tell its order to this key. */
  public static boolean isNeverAmbiguous(ByteBuffer key) {
    return key.limit() < VERSION_1_BOUND_BYTES;
  }

  public static boolean isElement(ByteBuffer key) {
    return key.limit() >= COLLECTION_BYTES && key.get(0) == ELEMENT;
  }

  /** The prefix that an element shares with the rest of its collection. */
  public static ByteBuffer collection(ByteBuffer element) {
    return element.slice(0, COLLECTION_BYTES);
  }

  /** Whether all keys of the non-empty range [from, to) are elements of one collection. */
  public static boolean inOneCollection(ByteBuffer from, ByteBuffer to) {
    if (!isElement(from) || !isElement(to)) {
      return false;
    }
    long distance = to.getLong(1) - from.getLong(1);
    return distance == 0 || (distance == 1 && to.limit() == COLLECTION_BYTES && to.get(Long.BYTES) != 0);
  }
}
