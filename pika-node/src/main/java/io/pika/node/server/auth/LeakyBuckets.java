package io.pika.node.server.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A leaky bucket for each recent key. A bucket's level is the time that it needs to drain. Any thread. */
public final class LeakyBuckets<K> {
  private static final int MAX_KEYS = 10_000;
  private static final Duration MAX_LEVEL = Duration.ofMinutes(1);

  private final Ticker clock;
  private final Cache<K, Long> emptyAtNanos;

  public LeakyBuckets(Ticker clock) {
    this.clock = clock;
    this.emptyAtNanos = Caffeine.newBuilder().maximumSize(MAX_KEYS).expireAfterWrite(MAX_LEVEL).ticker(clock)
        .executor(Runnable::run).build();
  }

  public long levelNanos(K key) {
    return level(emptyAtNanos.getIfPresent(key), clock.read());
  }

  public void add(K key, long nanos) {
    long now = clock.read();
    emptyAtNanos.asMap().compute(key,
        (_, emptyAt) -> now + Math.min(level(emptyAt, now) + nanos, MAX_LEVEL.toNanos()));
  }

  private static long level(@Nullable Long emptyAt, long now) {
    return emptyAt == null ? 0 : Math.max(0, emptyAt - now);
  }
}
