package io.pika.node.store.format;

/**
 * The eight bytes of an entry that say when its key goes, and when it is listed in the index of expiry. A key that is put off a little stays listed
 * where it is; when that time comes, the expirer lists it at its own, and leaves the entry alone. See docs/internals/formats.md.
 *
 * <pre>
 * listed when it goes: | 0 | expireAtMs u63 |; all zero: never
 * listed earlier:      | 1 | expireAtMs - listedAtMs u20 | listedAtMs u43 |
 * </pre>
 */
public final class ExpiryField {
  public static final long NEVER = 0;

  private static final int TIME_BITS = 43;
  /** In the year 2248. */
  private static final long LATEST_MS = (1L << TIME_BITS) - 1;
  /** Some seventeen minutes. */
  private static final long MOST_LAG_MS = Long.MAX_VALUE >>> TIME_BITS;

  private ExpiryField() {}

  /** Unix time in milliseconds; 0: never. */
  public static long expireAtMs(long field) {
    return isListedEarlier(field) ? listedAtMs(field) + (field >>> TIME_BITS & MOST_LAG_MS) : field;
  }

  /** The same; 0: nowhere. */
  public static long listedAtMs(long field) {
    return isListedEarlier(field) ? field & LATEST_MS : field;
  }

  /** Whether the expirer may have listed the key at its own time by now. */
  public static boolean mayBeListedAnew(long field, long nowMs) {
    return isListedEarlier(field) && listedAtMs(field) <= nowMs;
  }

  /**
   * What a field becomes when its key is to go at another time, or at the same. It stays listed for the first half of its life at most, so that the expirer
   * never meets a key that is in use.
   */
  public static long changed(long field, long expireAtMs, long nowMs) {
    if (expireAtMs == expireAtMs(field)) {
      return field;
    }
    long listedAtMs = listedAtMs(field);
    long lagMs = expireAtMs - listedAtMs;
    boolean stays = lagMs > 0 && lagMs <= MOST_LAG_MS && lagMs < listedAtMs - nowMs
        && listedAtMs <= LATEST_MS;
    return stays ? Long.MIN_VALUE | lagMs << TIME_BITS | listedAtMs : expireAtMs;
  }

  private static boolean isListedEarlier(long field) {
    return field < 0;
  }
}
