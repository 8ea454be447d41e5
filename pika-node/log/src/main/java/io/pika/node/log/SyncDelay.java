package io.pika.node.log;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** What a sync of the log waits for before it begins, for the sake of writers. Any thread. */
final class SyncDelay {
  /** Of {@link #letWritersPass}. */
  static final long LONGEST_NANOS = 100_000_000;
  /** Linux keeps a file in pieces of up to so many bytes, and locks one while it sends it to the disk. */
  static final long PIECE_BYTES = 2 << 20;
  private static final int LOOKS = 5;
  /** A moment in which nobody appends ends the waiting for more; what takes no longer is not worth it. */
  private static final long LULL_NANOS = 100_000;

  private final LongSupplier end;
  /** How long a sync takes lately. */
  private volatile long usualNanos;
  /** What the last one made safe, and what had come meanwhile: about as much as all writers together have under way. */
  private volatile long underWayBytes;

  /** @param end of the log */
  SyncDelay(LongSupplier end) {
    this.end = end;
  }

  /** By one thread at a time. @param from up to where the log was synced before */
  void synced(long from, long nanos) {
    usualNanos += (nanos - usualNanos) / 4;
    underWayBytes = end.getAsLong() - from;
  }

  /**
   * Where writers wait for syncs: whoever was answered after the last one mostly writes again at once. A sync that begins with the first of them serves half of
   * all, and the other half waits for it and for the next one: so it waits for them, while they come, no longer than it takes itself.
   */
  void gather(long synced) {
    long until = System.nanoTime() + usualNanos;
    long seen = -1;
    while (end.getAsLong() != seen && end.getAsLong() - synced < underWayBytes
        && System.nanoTime() + LULL_NANOS < until) {
      seen = end.getAsLong();
      LockSupport.parkNanos(LULL_NANOS);
    }
  }

  /** Where they do not: until they have left the piece in which a position lies, or have stopped. */
  void letWritersPass(long position) {
    long seen = -1;
    for (int i = 0; i < LOOKS && end.getAsLong() != seen && end.getAsLong() - position < PIECE_BYTES; i++) {
      seen = end.getAsLong();
      LockSupport.parkNanos(LONGEST_NANOS / LOOKS);
    }
  }
}
