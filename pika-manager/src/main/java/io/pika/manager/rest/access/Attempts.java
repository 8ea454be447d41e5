package io.pika.manager.rest.access;

import io.pika.core.rate.TokenBucket;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Slows down who guesses. Each name or address has a place among a fixed number of them, by a hash that only this process knows:
 * memory is bounded, nobody can push somebody else's count out, and names that do not exist are counted like those that do. Two that
 * share a place, which is rare, share its patience. Thread-safe.
 */
final class Attempts {
  private static final int PLACES = 1 << 13;

  /** By place; null until first used. A token is a millisecond. */
  private final @Nullable TokenBucket[] buckets = new TokenBucket[PLACES];
  private final long atOnceMs;
  private final long eachMs;
  private final long key;

  /**
   * @param atOnce how many may fail one after the other
   * @param each after which time one of them is forgiven
   */
  Attempts(int atOnce, Duration each, long key) {
    this.eachMs = each.toMillis();
    this.atOnceMs = atOnce * eachMs;
    this.key = key;
  }

  /** Counts an attempt before it is known how it ends. Says how many seconds are to be waited first; 0: none, go on. */
  synchronized long begin(String who, long nowMs) {
    int place = place(who);
    TokenBucket bucket = buckets[place];
    if (bucket == null) {
      bucket = new TokenBucket(1, (double) atOnceMs, nowMs);
      buckets[place] = bucket;
    }
    bucket.refill(nowMs);
    return bucket.tryTake((double) eachMs) ? 0 : Math.ceilDiv(bucket.timeUntil((double) eachMs), 1000);
  }

  /** The attempt was none of somebody who guesses. */
  synchronized void forgive(String who) {
    TokenBucket bucket = buckets[place(who)];
    if (bucket != null) {
      bucket.take((double) -eachMs);
    }
  }

  private int place(String who) {
    long hash = key;
    for (int i = 0; i < who.length(); i++) {
      hash = (hash ^ who.charAt(i)) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 32;
    }
    return (int) (hash & PLACES - 1);
  }
}
