package io.pika.node.store.api;

/**
 * The metadata of one Redis key: its type, when it goes, and its value: the string itself, or the
 * {@link CollectionHead} of any other type, or of a string that is cut into pages. The array is shared, not copied: nobody changes it after it was put here.
 * Compare entries by their fields, not by {@code equals}.
 *
 * <pre>| type u8 | expiry u64, see ExpiryField | value |</pre>
 *
 * @param type one of the codes below; they are on disk and never change
 * @param expireAtMs Unix time in milliseconds; 0: never
 * @param value the string itself; of other types the encoded head of the collection
 */
public record Entry(byte type, long expireAtMs, byte[] value) {
  public static final byte STRING = 1;
  public static final byte HASH = 2;
  public static final byte LIST = 3;
  public static final byte SET = 4;
  public static final byte ZSET = 5;
  public static final byte STREAM = 6;
  /** A string to clients, a collection to the store; the size in its head is in bytes. */
  public static final byte PAGED_STRING = 7;
  /** From feature level 3. Like a string, a document lies in its entry. */
  public static final byte JSON = 8;
  /** From feature level 3. The size in its head is in bytes. */
  public static final byte BLOOM = 9;
  /** From feature level 4: a large document, which is a collection to the store. The size in its head is in bytes. */
  public static final byte PAGED_JSON = 10;

  public Entry {
    if (expireAtMs < 0) {
      throw new IllegalArgumentException("expireAtMs " + expireAtMs + " is negative");
    }
  }

  public static Entry string(byte[] value, long expireAtMs) {
    return new Entry(STRING, expireAtMs, value);
  }

  /** @param type not STRING */
  public static Entry collection(byte type, CollectionHead head, long expireAtMs) {
    return new Entry(type, expireAtMs, head.encode());
  }

  /** Whether the value is a {@link #head}. */
  public boolean isCollection() {
    return type != STRING && type != JSON;
  }

  /** Whether the size in its head counts bytes instead of elements. */
  public static boolean isPaged(byte type) {
    return type == PAGED_STRING || type == BLOOM || type == PAGED_JSON;
  }

  public static boolean isJson(byte type) {
    return type == JSON || type == PAGED_JSON;
  }

  /** Whether it is a collection to clients too. */
  public boolean hasElements() {
    return isCollection() && !isPaged(type);
  }

  /** What a collection holds in its entry. */
  public CollectionHead head() {
    if (!isCollection()) {
      throw new IllegalStateException("a string is no collection");
    }
    return CollectionHead.decode(value);
  }

  /** The type as clients see it: never PAGED_STRING or PAGED_JSON. */
  public byte shownType() {
    return shownType(type);
  }

  public static byte shownType(byte type) {
    return type == PAGED_STRING ? STRING : type == PAGED_JSON ? JSON : type;
  }

  public boolean expires() {
    return expireAtMs != 0;
  }

  public boolean expiredAt(long nowMs) {
    return expireAtMs != 0 && expireAtMs <= nowMs;
  }
}
