package io.pika.node.engine.executor;

import io.pika.node.store.slot.StripeArray;
import io.pika.node.store.slot.StripedLocks;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A gate before each stripe of slot locks, which a long command closes while it holds the lock. Who comes by and must not
 * block (an event loop) waits for a lock only while its gate is open, since then only short work holds it, and leaves its
 * tasks in line when the gate is closed.
 *
 * <p><b>Who waits goes on.</b> The thread of the long command, when it has let the lock go, first opens the gate and then runs
 * what stands in line: no other thread is needed for that, and nobody joins this line meanwhile, so it ends. Other long
 * commands for the stripe wait until it has ended, and among themselves go in the order in which they came. So short
 * work waits for one long command at most, and long work only for what was there before it, and for a thread.
 *
 * <p><b>Nobody waits in a circle.</b> Long work holds one stripe and waits for none. Who holds several took them by ascending
 * number, and lets all go when it meets a closed gate. Nobody stands in line with a lock in hand.
 */
public final class StripeGates {
  /** How often a thread that waits for short work looks whether the gate has been closed. */
  private static final long LOOK_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
  /** On a shared node it gives up after so many: a scan that sorts the write buffer, or a FLUSHDB, holds the lock with the gate open. */
  private static final int MAX_LOOKS = 10;
  public static final int OPEN = -1;
  /** Long work that stands at one gate. */
  private static final int MOST_LONG = 64;

  /** What came of long work at a gate. */
  enum Entry {
    /** The gate is closed behind it, it has the lock. */
    IN,
    /** It stands in line; {@link #pass} names it some time. */
    IN_LINE,
    /** The line is full. */
    REFUSED
  }

  private final StripedLocks locks;
  private final BooleanSupplier isShared;
  private final StripeArray<Gate> gates = new StripeArray<>(Gate::new);
  private final AtomicInteger standing = new AtomicInteger();

  /** Everything is guarded by the gate itself. */
  private static final class Gate {
    /** Also read without the guard: who reads too late looks again. */
    volatile boolean closed;
    /** Somebody has waited for the lock in vain, and nobody who came by has had it since. Not guarded. */
    volatile boolean contended;
    /** The line is being run. */
    boolean draining;
    /** Whose turn it is to close it; null: anybody's. */
    @Nullable OffloadedTasks next;
    final Deque<OffloadedTasks> shortWork = new ArrayDeque<>(0);
    final Deque<OffloadedTasks> longWork = new ArrayDeque<>(0);
  }

  StripeGates(StripedLocks locks, BooleanSupplier isShared) {
    this.isShared = isShared;
    this.locks = locks;
  }

  /**
   * Takes the locks for short work.
   *
   * @param stripes ascending, without repetitions
   * @return {@link #OPEN}, or a stripe whose gate is closed or whose lock stays taken: then no lock is held
   */
  public int lock(int[] stripes) {
    for (int i = 0; i < stripes.length; i++) {
      if (!lock(stripes[i])) {
        locks.unlock(Arrays.copyOf(stripes, i));
        return stripes[i];
      }
    }
    return OPEN;
  }

  /** Like {@link #lock(int[])}, but does not wait for short work either. Returns whether it holds the locks. */
  public boolean tryLock(int[] stripes) {
    for (int i = 0; i < stripes.length; i++) {
      if (isClosed(stripes[i]) || !locks.tryLock(stripes[i], 0)) {
        locks.unlock(Arrays.copyOf(stripes, i));
        return false;
      }
    }
    return true;
  }

  private boolean lock(int stripe) {
    for (int looks = 1;; looks++) {
      Gate gate = gates.find(stripe);
      if (gate != null && gate.closed) {
        return false;
      }
      boolean contended = gate != null && gate.contended;
      if (locks.tryLock(stripe, contended ? 0 : LOOK_NANOS)) {
        if (gate != null && contended) {
          gate.contended = false;
        }
        return true;
      }
      if (contended || (looks >= MAX_LOOKS && isShared.getAsBoolean())) {
        gates.get(stripe).contended = true;
        return false;
      }
    }
  }

  /** Leaves short work in line, or gives it back to its owner when a contended lock is free. False: it need not wait. */
  boolean waitAt(OffloadedTasks piece) {
    Gate gate = gates.get(piece.stripe());
    synchronized (gate) {
      if (gate.closed) {
        gate.shortWork.add(piece);
        standing.incrementAndGet();
        return true;
      }
    }
    if (!gate.contended) {
      return false;
    }
    Thread.ofVirtual().name("await-lock").start(() -> {
      locks.lock(piece.stripe());
      gate.contended = false;
      locks.unlock(piece.stripe());
      piece.home().execute(() -> piece.home().back(piece.tasks()));
    });
    return true;
  }

  /** Closes the gate and takes the lock for long work, if it is its turn. */
  Entry close(OffloadedTasks piece) {
    Gate gate = gates.get(piece.stripe());
    synchronized (gate) {
      boolean mine = gate.next == null || gate.next == piece;
      if (gate.closed || gate.draining || !mine) {
        return line(gate, piece);
      }
      gate.next = null;
      gate.closed = true;
    }
    locks.lock(piece.stripe());
    return Entry.IN;
  }

  private Entry line(Gate gate, OffloadedTasks piece) {
    if (gate.longWork.size() >= MOST_LONG) {
      return Entry.REFUSED;
    }
    gate.longWork.add(piece);
    standing.incrementAndGet();
    return Entry.IN_LINE;
  }

  /** Lets the lock go and opens the gate. What stands in line is the caller's now: {@link #nextInLine}, to the end. */
  void open(int stripe) {
    locks.unlock(stripe);
    Gate gate = gates.get(stripe);
    synchronized (gate) {
      gate.closed = false;
      gate.draining = true;
    }
  }

  /** Null: no more, and the caller must {@link #pass}. */
  @Nullable
  OffloadedTasks nextInLine(int stripe) {
    Gate gate = gates.get(stripe);
    synchronized (gate) {
      return taken(gate.shortWork.poll());
    }
  }

  /** The long work whose turn it is next; null: none waits. */
  @Nullable
  OffloadedTasks pass(int stripe) {
    Gate gate = gates.get(stripe);
    synchronized (gate) {
      gate.draining = false;
      gate.next = gate.longWork.poll();
      return taken(gate.next);
    }
  }

  private @Nullable OffloadedTasks taken(@Nullable OffloadedTasks piece) {
    if (piece != null) {
      standing.decrementAndGet();
    }
    return piece;
  }

  /** Whether a long command holds the lock, or is about to. */
  boolean isClosed(int stripe) {
    Gate gate = gates.find(stripe);
    return gate != null && gate.closed;
  }

  /** How much work stands in line, short and long. */
  int standing() {
    return standing.get();
  }
}
