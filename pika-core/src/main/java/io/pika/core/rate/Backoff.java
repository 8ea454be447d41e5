package io.pika.core.rate;

import java.util.random.RandomGenerator;

/** Exponential retry delays, in any one unit. It has no state: the caller keeps its last delay, or counts its failures. */
public record Backoff(long first, long max) {
  /** The delay that follows the given one; after 0, the first. */
  public long next(long delay) {
    return delay == 0 ? first : Math.min(2 * delay, max);
  }

  /** The delay of a retry, counted from 0. */
  public long delay(int retry) {
    return retry >= Long.numberOfLeadingZeros(first) ? max : Math.min(first << retry, max);
  }

  /** A random delay of at least half the given one and less than all of it, so that processes do not retry in step. */
  public static long withJitter(long delay, RandomGenerator random) {
    return random.nextLong(delay / 2, delay);
  }
}
