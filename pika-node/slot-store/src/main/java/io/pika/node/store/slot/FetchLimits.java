package io.pika.node.store.slot;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the memory and the concurrent engine calls of all {@link Fetcher}s of a store. Thread-safe. */
public final class FetchLimits {
  private static final int MAX_CALLS = 64;
  /** Of those, so many are kept for the first fetch of a command, which is all that a GET needs. */
  private static final int FIRST_CALLS = 16;
  /** A command that holds no more may use the last sixteenth of the memory. */
  private static final long SMALL_BYTES = 32 << 10;

  private final long maxBytes;
  private final Duration timeout;
  private final AtomicLong bytes = new AtomicLong();
  private final Semaphore calls = new Semaphore(MAX_CALLS - FIRST_CALLS, true);
  private final Semaphore firstCalls = new Semaphore(FIRST_CALLS, true);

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

  /** The permits for the read that a command first stopped at. It does not queue behind the read-ahead of large commands. */
  Semaphore firstCalls() {
    return calls.availablePermits() > firstCalls.availablePermits() ? calls : firstCalls;
  }

  /** The last quarter is kept for reads that a command has stopped at. */
  boolean hasRoomForPredictions() {
    return bytes.get() < maxBytes / 4 * 3;
  }

  /** Reserves memory for a command that has {@code held} bytes already. Large commands cannot make a small one fail. */
  boolean reserve(long held, long more) {
    long limit = held + more <= SMALL_BYTES ? maxBytes : maxBytes - maxBytes / 16;
    return bytes.getAndUpdate(used -> used + more > limit ? used : used + more) + more <= limit;
  }

  void release(long reserved) {
    bytes.addAndGet(-reserved);
  }
}
