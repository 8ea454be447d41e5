package io.pika.node.store.memory;

import java.lang.foreign.Arena;
import java.util.concurrent.locks.StampedLock;

/**
 * Guards native memory that some read without its own lock: it is freed when none of them reads. The JVM would free it under them as well, but then it
 * not only throws an exception where they read, it interrupts their thread. One that syncs the log next breaks the log. Any thread; held for
 * microseconds.
 */
public final class ReclamationGuard {
  private final StampedLock lock = new StampedLock();

  /** Returns what {@link #end} wants. Nothing may be freed until then, and so no other lock taken. */
  public long begin() {
    return lock.readLock();
  }

  public void end(long stamp) {
    lock.unlockRead(stamp);
  }

  /** Whoever begins to read from now on does not find this memory any more. */
  public void free(Arena arena) {
    long stamp = lock.writeLock();
    try {
      arena.close();
    } finally {
      lock.unlockWrite(stamp);
    }
  }
}
