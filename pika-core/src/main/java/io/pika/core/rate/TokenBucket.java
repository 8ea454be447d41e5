package io.pika.core.rate;

/**
 * A token bucket that can go into debt. With a capacity of 0 it is a leaky bucket, whose level is the debt.
 *
 * <p>Times are in any one unit, and the rate is in tokens per that unit. Only {@link #refill} lets time pass. No method allocates. Not
 * thread-safe.
 */
public final class TokenBucket {
  private double rate;
  private double capacity;
  private double tokens;
  private long refilledAt;

  /** Starts full. */
  public TokenBucket(double rate, double capacity, long now) {
    this.rate = rate;
    this.capacity = capacity;
    this.tokens = capacity;
    this.refilledAt = now;
  }

  /** Adds the tokens earned since the last refill. An earlier time has no effect. */
  public void refill(long now) {
    if (now - refilledAt > 0) {
      tokens = Math.min(capacity, tokens + (double) (now - refilledAt) * rate);
      refilledAt = now;
    }
  }

  /** Keeps the debt, and the tokens that fit. */
  public void resize(double newRate, double newCapacity) {
    rate = newRate;
    capacity = newCapacity;
    tokens = Math.min(tokens, capacity);
  }

  /** Takes tokens even if that leaves a debt. A negative amount returns them. */
  public void take(double amount) {
    tokens = Math.min(capacity, tokens - amount);
  }

  /** Takes tokens only if that leaves no debt. */
  public boolean tryTake(double amount) {
    if (tokens < amount) {
      return false;
    }
    take(amount);
    return true;
  }

  /** The time from the last refill until the bucket holds this many tokens. For 0 tokens, until the debt is paid. */
  public long timeUntil(double amount) {
    return tokens >= amount ? 0 : (long) Math.ceil((amount - tokens) / rate);
  }

  /** The tokens owed; 0 or more. */
  public double debt() {
    return Math.max(0, -tokens);
  }

  public boolean isFull() { return tokens >= capacity; }
}
