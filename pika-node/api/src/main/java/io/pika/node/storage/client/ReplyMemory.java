package io.pika.node.storage.client;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Bounds the heap that concurrent reads allocate for large values. A value above the bound is read alone. Thread-safe. */
final class ReplyMemory {
  /** Smaller values are not counted: the number of reads bounds them. */
  private static final int UNIT_BYTES = 1 << 20;

  /** The read must end its call before it waits, because unread messages would block the other calls of its connection. */
  static final class FullException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FullException() {
      super("other reads are receiving large values", null, false, false);
    }
  }

  private final int capacityUnits;
  private final Semaphore free;

  ReplyMemory(long capacityBytes) {
    capacityUnits = Math.clamp(capacityBytes / UNIT_BYTES, 1, Integer.MAX_VALUE);
    free = new Semaphore(capacityUnits, true);
  }

  /** What one read holds over all its attempts: room for its largest value. One thread. */
  final class Reservation implements AutoCloseable {
    private int heldUnits;
    private int wantedUnits;

    /** Never waits. Throws a {@link FullException} if there is no room now, or other reads wait for it. */
    void reserve(int valueBytes) {
      wantedUnits = Math.min(valueBytes / UNIT_BYTES, capacityUnits);
      if (wantedUnits > heldUnits) {
        if (free.hasQueuedThreads() || !free.tryAcquire(wantedUnits - heldUnits)) {
          throw new FullException();
        }
        heldUnits = wantedUnits;
      }
    }

    /** Waits for the room that {@link #reserve} last lacked. Returns false after the timeout. */
    boolean await(Duration timeout) throws InterruptedException {
      close();
      boolean acquired = free.tryAcquire(wantedUnits, timeout.toNanos(), TimeUnit.NANOSECONDS);
      heldUnits = acquired ? wantedUnits : 0;
      return acquired;
    }

    @Override
    public void close() {
      free.release(heldUnits);
      heldUnits = 0;
    }
  }

  Reservation newReservation() {
    return new Reservation();
  }
}
