package io.pika.node.server.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.pika.core.rate.TokenBucket;
import java.time.Duration;

/** A leaky bucket for each recent key. A bucket's level is the time that it needs to drain. Any thread. */
public final class LeakyBuckets<K> {
  private static final int MAX_KEYS = 10_000;
  private static final Duration MAX_LEVEL = Duration.ofMinutes(1);

  private final Ticker clock;
  private final Cache<K, TokenBucket> buckets;

  public LeakyBuckets(Ticker clock) {
    this.clock = clock;
    this.buckets = Caffeine.newBuilder().maximumSize(MAX_KEYS).expireAfterWrite(MAX_LEVEL).ticker(clock)
        .executor(Runnable::run).build();
  }

  public long levelNanos(K key) {
    TokenBucket bucket = buckets.getIfPresent(key);
    if (bucket == null) {
      return 0;
    }
    synchronized (bucket) {
      bucket.refill(clock.read());
      return bucket.timeUntil(0);
    }
  }

  public void add(K key, long nanos) {
    long now = clock.read();
    buckets.asMap().compute(key, (_, known) -> {
      TokenBucket bucket = known == null ? new TokenBucket(1, 0, now) : known;
      synchronized (bucket) {
        bucket.refill(now);
        bucket.take(Math.min((double) nanos, (double) MAX_LEVEL.toNanos() - bucket.debt()));
      }
      return bucket;
    });
  }
}
