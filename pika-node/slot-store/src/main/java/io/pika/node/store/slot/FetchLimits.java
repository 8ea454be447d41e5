package io.pika.node.store.slot;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the memory and the concurrent engine calls of all {@link Fetcher}s of a store. Thread-safe. */
public final class FetchLimits {
  private static final int MAX_CALLS = 64;

  private final long maxBytes;
  private final Duration timeout;
  private final AtomicLong bytes = new AtomicLong();
  private final Semaphore calls = new Semaphore(MAX_CALLS, true);

  FetchLimits() {
    this(Runtime.getRuntime().maxMemory() / 4, Duration.ofSeconds(30));
  }

  FetchLimits(long maxBytes, Duration timeout) {
    this.maxBytes = maxBytes;
    this.timeout = timeout;
  }

  public long usedBytes() {
    return bytes.get();
  }

  long maxBytes() {
    return maxBytes;
  }

  /** For all fetches of one command. */
  Duration timeout() {
    return timeout;
  }

  Semaphore calls() {
    return calls;
  }

  /** The last quarter is kept for reads that a command has stopped at. */
  boolean hasRoomForPredictions() {
    return bytes.get() < maxBytes / 4 * 3;
  }

  boolean reserve(long more) {
    return bytes.getAndUpdate(used -> used + more > maxBytes ? used : used + more) + more <= maxBytes;
  }

  void release(long reserved) {
    bytes.addAndGet(-reserved);
  }
}
