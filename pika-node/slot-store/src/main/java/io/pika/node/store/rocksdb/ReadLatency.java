package io.pika.node.store.rocksdb;

import java.util.concurrent.TimeUnit;

/** How long look-ups in RocksDB have taken lately. Any thread; what several note at the same time may be forgotten. */
final class ReadLatency {
  /** A read that takes so long has waited behind what else the disk has to do. */
  static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  /** Few reads miss the system's memory, and fewer meet a busy disk: the next one may be far off. */
  static final long WARY_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int REMEMBERED = 16;

  private volatile long usualNanos;
  private volatile boolean hasStalled;
  private volatile long stalledAt;

  /** @param from and {@code to} by {@link System#nanoTime} */
  void took(int keys, long from, long to) {
    usualNanos += ((to - from) / keys - usualNanos) / REMEMBERED;
    if (to - from >= STALL_NANOS) {
      stalledAt = to;
      hasStalled = true;
    } else if (hasStalled && to - stalledAt > WARY_NANOS) {
      hasStalled = false;
    }
  }

  /** For one key. */
  long usualNanos() {
    return usualNanos;
  }

  /** Whether the next one may take very long, however fast most are. */
  boolean mayStall() {
    return hasStalled;
  }
}
