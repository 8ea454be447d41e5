package io.pika.node.store.slot;

import io.pika.node.fairness.FairPermits;
import io.pika.node.storage.TableReads;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the memory and the concurrent engine calls of all {@link Fetcher}s of a store. Thread-safe. */
public final class FetchLimits {
  private static final int MAX_CALLS = 64;
  /** Between these bounds, the replies of small calls may take half as much memory as the fetched data. */
  private static final int MIN_SMALL_CALLS = 32;
  private static final int MAX_SMALL_CALLS = 512;
  /** A command that holds no more may use the last sixteenth of the memory. */
  private static final long SMALL_BYTES = 32 << 10;

  private final long maxBytes;
  private final Duration timeout;
  private final AtomicLong bytes = new AtomicLong();
  private final FairPermits<Integer> calls = new FairPermits<>(MAX_CALLS);
  private final FairPermits<Integer> smallCalls;
  private final FairPermits<Integer> prefetchBytes;

  FetchLimits() {
    this(Runtime.getRuntime().maxMemory() / 4, Duration.ofSeconds(30));
  }

  FetchLimits(long maxBytes, Duration timeout) {
    this.maxBytes = maxBytes;
    this.timeout = timeout;
    this.smallCalls = new FairPermits<>(
        Math.clamp(maxBytes / 2 / TableReads.SMALL_READ_VALUE_BYTES, MIN_SMALL_CALLS, MAX_SMALL_CALLS));
    this.prefetchBytes = new FairPermits<>(maxBytes);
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

  /** By account, for calls whose replies may take megabytes. */
  FairPermits<Integer> calls() {
    return calls;
  }

  /** For the read that a command has stopped at, while the others are taken: it then asks for little, so that many can wait at once. */
  FairPermits<Integer> smallCalls() {
    return smallCalls;
  }

  /** By account, for the largest possible replies of the batched prefetches that are under way. Most are far smaller. */
  public FairPermits<Integer> prefetchBytes() {
    return prefetchBytes;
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
