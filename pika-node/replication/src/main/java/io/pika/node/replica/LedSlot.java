package io.pika.node.replica;

import io.pika.node.engine.spi.Followers.Kept;
import java.util.ArrayDeque;

/** What is known of a slot that is led here at one epoch, and who waits for more. Guarded by who owns it, but for what is volatile. */
final class LedSlot {
  final long epoch;
  /** Up to which position of the log enough followers are known to have had all records; grows. */
  volatile long kept = -1;
  /** All that was done here at this epoch is kept, and nothing is added. */
  volatile boolean handedOver;
  /** Since when it has too few followers, in milliseconds of a timer; -1: it has enough. */
  volatile long lackingSinceMs = -1;
  /** Since when it is known not to be led here at this epoch any more; -1: it is. */
  volatile long endedAtMs = -1;
  /** Ascending positions, ascending deadlines. */
  final ArrayDeque<Wait> waits = new ArrayDeque<>();

  record Wait(long position, long deadlineMs, Kept then) {}

  LedSlot(long epoch) {
    this.epoch = epoch;
  }

  /** Whether enough followers are known to have what was done up to a position of the log. */
  boolean isKept(long position) {
    return handedOver || kept >= position;
  }
}
