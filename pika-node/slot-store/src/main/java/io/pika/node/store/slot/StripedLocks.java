package io.pika.node.store.slot;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/**
 * The locks of all slots of all tables, many slots to a lock. Whoever needs several takes them by ascending
 * number, so nobody ever waits in a circle.
 */
public final class StripedLocks {
  private static final int MAX_YIELDS = 20;
  private static final long YIELD_NANOS = 50_000;
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int PATIENT_TRIES = 3;
  /** Nobody waits for who wants all, and everybody would while it insists. */
  private static final int PATIENT_TRIES_FOR_ALL = 100;

  private final StripeArray<ReentrantLock> locks = new StripeArray<>(ReentrantLock::new);

  /** The number of a slot's lock. Neighbouring slots have different ones, and the tables of a group begin as far apart as possible. */
  public int stripe(int table, int slot) {
    int first = Integer.reverse(table / StripeArray.GROUPS) >>> Integer
        .numberOfLeadingZeros(StripeArray.GROUP_SIZE - 1);
    return (table & StripeArray.GROUPS - 1) * StripeArray.GROUP_SIZE
        + (first + slot & StripeArray.GROUP_SIZE - 1);
  }

  /** Waits only so long. False: it is not taken. */
  public boolean tryLock(int stripe, long nanos) {
    try {
      return locks.get(stripe).tryLock() || locks.get(stripe).tryLock(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      locks.get(stripe).lock();
      return true;
    }
  }

  public void lock(int stripe) {
    locks.get(stripe).lock();
  }

  public void unlock(int stripe) {
    locks.get(stripe).unlock();
  }

  /**
   * Lets those go that it has when one is held for long, since others wait for them, and begins again behind that one; a few times, then it insists.
   *
   * @param stripes ascending, without repetitions
   */
  public void lock(int[] stripes) {
    lock(stripes, stripes.length > 1 ? PATIENT_TRIES : 0);
  }

  /** Lets waiting threads go first. The locks are unfair, so a thread that locks page after page would starve an event loop. */
  public void lockAfterWaiters(int stripe) {
    ReentrantLock lock = locks.get(stripe);
    for (int i = 0; i < MAX_YIELDS && lock.hasQueuedThreads(); i++) {
      LockSupport.parkNanos(YIELD_NANOS);
    }
    lock.lock();
  }

  public void lockTable(int table) {
    lockAll(stripesOf(table));
  }

  /** Like {@link #lock(int[])}, for a caller that nobody waits for. */
  public void lockAll(int[] stripes) {
    lock(stripes, PATIENT_TRIES_FOR_ALL);
  }

  public void unlockTable(int table) {
    unlock(stripesOf(table));
  }

  /** All that a table can use, ascending. */
  public static int[] stripesOf(int table) {
    int first = (table & StripeArray.GROUPS - 1) * StripeArray.GROUP_SIZE;
    return IntStream.range(first, first + StripeArray.GROUP_SIZE).toArray();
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
      locks.get(stripes[i]).unlock();
    }
  }

  public boolean tryLock(SlotState slot, long nanos) {
    return tryLock(stripe(slot.table(), slot.slot()), nanos);
  }

  public void unlock(SlotState slot) {
    locks.get(stripe(slot.table(), slot.slot())).unlock();
  }
}
