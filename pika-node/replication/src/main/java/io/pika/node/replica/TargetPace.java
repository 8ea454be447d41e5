package io.pika.node.replica;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long the target of one copy has kept its source waiting. The source's image is open all that time, and RocksDB keeps what is
 * overwritten meanwhile. What the source itself takes, by its disk or its rate, does not count: a large slot may take hours.
 */
final class TargetPace {
  /** So long it may take whatever there is. */
  private static final long ALLOWANCE_NANOS = TimeUnit.MINUTES.toNanos(10);
  /** And so long for each piece, on average: about a megabyte a second. */
  private static final long PIECE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final LongSupplier nanoTime;
  private long waitingSinceNanos;
  private long waitedNanos;
  private long pieces;

  /** Begins to wait for the first piece to be asked for. */
  TargetPace(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.waitingSinceNanos = nanoTime.getAsLong();
  }

  void asked() {
    waitedNanos += nanoTime.getAsLong() - waitingSinceNanos;
  }

  void given() {
    pieces++;
    waitingSinceNanos = nanoTime.getAsLong();
  }

  boolean isTooSlow() { return waitedNanos > ALLOWANCE_NANOS + pieces * PIECE_NANOS; }
}
