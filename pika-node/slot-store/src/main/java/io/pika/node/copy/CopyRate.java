package io.pika.node.copy;

import io.pika.core.rate.TokenBucket;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** How many bytes a second all copies of a node may take together. Any thread. */
public final class CopyRate {
  private final LongSupplier nanoTime;
  private long bytesPerSecond;
  /** Counts nanoseconds of transfer time. */
  private final TokenBucket reserved;

  /** @param bytesPerSecond zero: without a bound */
  public CopyRate(long bytesPerSecond, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
    this.reserved = new TokenBucket(1, 0, nanoTime.getAsLong());
  }

  /** What was reserved before keeps its time. */
  public synchronized void set(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  /** Takes a place for so many bytes; returns the nanoseconds until they may go. Unused time is not saved up. */
  public synchronized long reserve(long bytes) {
    reserved.refill(nanoTime.getAsLong());
    long wait = reserved.timeUntil(0);
    if (bytesPerSecond != 0) {
      reserved.take((double) bytes / bytesPerSecond * TimeUnit.SECONDS.toNanos(1));
    }
    return wait;
  }
}
