package io.pika.node.storage.read;

import java.util.concurrent.atomic.AtomicLong;

/** The space that the tails of all tables of a server share. Thread-safe. */
public final class TailBudget {
  private static final int MAX_VALUE_BYTES = 1 << 20;
  /** Covers the metadata of any key. */
  static final int MIN_VALUE_BYTES = 64;

  private final long capacityBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public TailBudget(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  void charge(long bytes) {
    usedBytes.addAndGet(bytes);
  }

  boolean isExhausted() { return usedBytes.get() >= capacityBytes; }

  /** How much of a value a tail keeps. A read of more goes back to the record. */
  int bytesToKeep(int valueLength) {
    return valueLength > MAX_VALUE_BYTES || isExhausted()
        ? Math.min(valueLength, MIN_VALUE_BYTES)
        : valueLength;
  }
}
