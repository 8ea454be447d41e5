package io.pika.node.transaction.participant;

import io.pika.node.transaction.protocol.TransactionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The transactions and ordinary commands that wait for one slot, in order of arrival. A woken waiter keeps its place until it leaves, so
 * no transaction overtakes it while it waits for a thread or for data. Thread-safe; waiters are called outside the monitor.
 */
public final class LockQueue {
  /** Compared by identity. Its methods must not block. */
  public interface Waiter {
    /** Null for ordinary commands, which share their turn. */
    @Nullable
    TransactionId transaction();

    /** On the host's monotonic clock. */
    long deadlineMs();

    /** It should try again, and then call {@link #leave} or {@link #await}. */
    void wake();

    /** It has been removed from the queue. */
    void timedOut();
  }

  private enum State {
    WAITING, WOKEN
  }

  private final BooleanSupplier isLocked;
  private final SequencedMap<Waiter, State> waiters = new LinkedHashMap<>();
  private boolean advancing;
  private boolean stalled;

  LockQueue(BooleanSupplier isLocked) {
    this.isLocked = isLocked;
  }

  /** Adds a waiter, or lets a woken one wait again in its place. It may be woken before this returns. */
  public void await(Waiter waiter) {
    synchronized (this) {
      waiters.put(waiter, State.WAITING);
    }
    advance();
  }

  public void leave(Waiter waiter) {
    synchronized (this) {
      waiters.remove(waiter);
    }
    advance();
  }

  /** If the slot is unlocked, wakes the first transaction, or else all commands before it. */
  public void advance() {
    synchronized (this) {
      // A waiter may leave within its wake call. One loop serves all such calls, so a long queue does not overflow the stack.
      if (advancing) {
        return;
      }
      advancing = true;
    }
    try {
      for (List<Waiter> turn = nextTurn(); !turn.isEmpty(); turn = nextTurn()) {
        turn.forEach(Waiter::wake);
      }
    } catch (RuntimeException | Error e) {
      synchronized (this) {
        advancing = false;
      }
      throw e;
    }
  }

  private synchronized List<Waiter> nextTurn() {
    List<Waiter> turn = takeTurn();
    advancing = !turn.isEmpty();
    return turn;
  }

  private List<Waiter> takeTurn() {
    if (waiters.isEmpty() || isLocked.getAsBoolean()) {
      return List.of();
    }
    Map.Entry<Waiter, State> first = waiters.firstEntry();
    if (first.getValue() == State.WOKEN) {
      return List.of();
    }
    List<Waiter> turn = first.getKey().transaction() != null
        ? List.of(first.getKey())
        : waiters.keySet().stream().takeWhile(waiter -> waiter.transaction() == null)
            .filter(waiter -> waiters.get(waiter) == State.WAITING).toList();
    turn.forEach(waiter -> waiters.put(waiter, State.WOKEN));
    return turn;
  }

  /** Removes the waiters whose deadline has passed before their turn, and advances. */
  public void expire(long clockMs) {
    remove(waiter -> waiter.deadlineMs() <= clockMs);
  }

  /** Ends the wait of these transactions as if it had timed out. */
  public void cancel(Predicate<TransactionId> transactions) {
    remove(waiter -> waiter.transaction() != null && transactions.test(waiter.transaction()));
  }

  private void remove(Predicate<Waiter> isLate) {
    List<Waiter> late = new ArrayList<>();
    synchronized (this) {
      waiters.forEach((waiter, state) -> {
        if (state == State.WAITING && isLate.test(waiter)) {
          late.add(waiter);
          stalled |= waiter.transaction() == null;
        }
      });
      late.forEach(waiters::remove);
    }
    late.forEach(Waiter::timedOut);
    advance();
  }

  /** Whether a command has timed out since the lock last changed hands. */
  public synchronized boolean isStalled() {
    return stalled;
  }

  synchronized void granted() {
    stalled = false;
  }

  public synchronized int size() {
    return waiters.size();
  }

  synchronized boolean isNext(TransactionId id) {
    return waiters.isEmpty() || id.equals(waiters.firstEntry().getKey().transaction());
  }
}
