package io.pika.node.store.slot;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/**
 * The locks of all slots of all tables, many slots to a lock. Whoever needs several takes them by ascending
 * number, so nobody ever waits in a circle.
 */
public final class StripedLocks {
  /** A power of two. */
  public static final int STRIPES = 1024;

  private static final int[] ALL = IntStream.range(0, STRIPES).toArray();
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int PATIENT_TRIES = 3;
  /** Nobody waits for who wants all, and everybody would while it insists. */
  private static final int PATIENT_TRIES_FOR_ALL = 100;

  private final ReentrantLock[] locks = new ReentrantLock[STRIPES];

  public StripedLocks() {
    Arrays.setAll(locks, i -> new ReentrantLock());
  }

  /** The number of a slot's lock. Neighbouring slots have different ones. */
  public int stripe(int table, int slot) {
    return (table * 0x9E3779B1 >>> 16) + slot & STRIPES - 1;
  }

  /** Waits only so long. False: it is not taken. */
  public boolean tryLock(int stripe, long nanos) {
    try {
      return locks[stripe].tryLock() || locks[stripe].tryLock(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      locks[stripe].lock();
      return true;
    }
  }

  public void lock(int stripe) {
    locks[stripe].lock();
  }

  public void unlock(int stripe) {
    locks[stripe].unlock();
  }

  /**
   * Lets those go that it has when one is held for long, since others wait for them, and begins again behind that one; a few times, then it insists.
   *
   * @param stripes ascending, without repetitions
   */
  public void lock(int[] stripes) {
    lock(stripes, stripes.length > 1 ? PATIENT_TRIES : 0);
  }

  public void lockAll() {
    lock(ALL, PATIENT_TRIES_FOR_ALL);
  }

  public void unlockAll() {
    unlock(ALL);
  }

  private void lock(int[] stripes, int patientTries) {
    for (int tries = 0; tries < patientTries; tries++) {
      int held = lockAllBut(stripes);
      if (held < 0) {
        return;
      }
      lock(held);
      unlock(held);
    }
    for (int stripe : stripes) {
      lock(stripe);
    }
  }

  /** -1, or one that is held for long: then none is taken. */
  private int lockAllBut(int[] stripes) {
    for (int i = 0; i < stripes.length; i++) {
      if (!tryLock(stripes[i], PATIENCE_NANOS)) {
        unlock(Arrays.copyOf(stripes, i));
        return stripes[i];
      }
    }
    return -1;
  }

  public void unlock(int[] stripes) {
    for (int i = stripes.length - 1; i >= 0; i--) {
      locks[stripes[i]].unlock();
    }
  }

  public boolean tryLock(SlotState slot, long nanos) {
    return tryLock(stripe(slot.table(), slot.slot()), nanos);
  }

  public void unlock(SlotState slot) {
    locks[stripe(slot.table(), slot.slot())].unlock();
  }
}
