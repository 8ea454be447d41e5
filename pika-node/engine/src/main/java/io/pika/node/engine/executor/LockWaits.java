package io.pika.node.engine.executor;

import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.transaction.participant.LockQueue;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.node.transaction.protocol.Response;
import io.pika.node.transaction.protocol.TransactionId;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Queues work that has met a slot's transaction lock, and repeats it in its turn. Callers hold no stripe lock. Thread-safe. */
final class LockWaits {
  /** Longer than the lock of a dead coordinator lasts, and shorter than the default request-timeout. */
  static final long COMMAND_WAIT_MS = 4_500;
  private static final long MAX_LOCK_WAIT_MS = 60_000;
  /** Per slot. The requests' bytes count towards the limits of their connections. */
  static final int MAX_WAITERS = 8_192;
  static final Reply.Err LOCKED = Reply.error("TRYAGAIN the slot is locked by a cross-slot transaction");

  private final SlotExecutor executor;
  private final SlotLocks locks;

  LockWaits(SlotExecutor executor, SlotLocks locks) {
    this.executor = executor;
    this.locks = locks;
  }

  /** Takes a task away from its owner, or rejects it and returns false. */
  boolean enqueue(SlotTask task, TaskOwner owner) {
    if (owner instanceof TaskWait woken) {
      woken.enqueue();
      return true;
    }
    LockQueue queue = locks.queue(Slot.of(task));
    Message.Lock lock = task.job() instanceof TransactionStep(Message.Lock message) ? message : null;
    // Behind a stuck lock, the commands of a pipeline would otherwise wait for one timeout each.
    if (queue.size() >= MAX_WAITERS || (lock == null && queue.isStalled())) {
      reject(task);
      return false;
    }
    new TaskWait(task, lock, owner).enqueue();
    return true;
  }

  private void reject(SlotTask task) {
    if (task.job() instanceof TransactionStep) {
      DelayedReplies.tellOne(task, MessageCodec.reply(Response.BUSY));
    } else {
      executor.reject(task, LOCKED);
    }
  }

  /** Runs background work on a worker, in its turn or after a timeout. */
  void defer(Slot slot, Runnable work) {
    new Wait(slot, COMMAND_WAIT_MS) {
      @Override
      public void wake() {
        executor.workers().again(slot.table(), () -> {
          try {
            work.run();
          } finally {
            leave();
          }
        });
      }

      @Override
      public void timedOut() {
        wake();
      }
    }.enqueue();
  }

  /**
   * Repeats work until it no longer throws {@link SlotLockedException}. Blocks, for threads of table-wide commands.
   *
   * @throws RefusalException after the timeout
   */
  <T> T retry(Slot slot, Supplier<T> work) {
    ThreadWait wait = new ThreadWait(slot);
    try {
      while (true) {
        try {
          return work.get();
        } catch (SlotLockedException locked) {
          wait.awaitTurn();
        }
      }
    } finally {
      wait.leave();
    }
  }

  private abstract class Wait implements LockQueue.Waiter {
    final Slot slot;
    private final long timeoutMs;
    private volatile long deadlineMs;
    private volatile @Nullable LockQueue queue;

    Wait(Slot slot, long timeoutMs) {
      this.slot = slot;
      this.timeoutMs = timeoutMs;
    }

    @Override
    public @Nullable TransactionId transaction() {
      return null;
    }

    @Override
    public final long deadlineMs() {
      // A transaction restarts after its wait, but a command fails.
      return deadlineMs + (transaction() == null ? locks.extensionMs() : 0);
    }

    final void enqueue() {
      LockQueue current = locks.queue(slot);
      if (queue == null) {
        deadlineMs = locks.clockMs() + timeoutMs;
      } else if (!current.equals(queue)) {
        leave();
      }
      queue = current;
      current.await(this);
    }

    final void leave() {
      LockQueue joined = queue;
      if (joined != null) {
        joined.leave(this);
      }
    }
  }

  private final class ThreadWait extends Wait {
    private final Semaphore signal = new Semaphore(0);
    private volatile boolean late;

    ThreadWait(Slot slot) {
      super(slot, COMMAND_WAIT_MS);
    }

    void awaitTurn() {
      if (locks.queue(slot).isStalled()) {
        throw new RefusalException(LOCKED);
      }
      enqueue();
      try {
        signal.acquire();
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
        late = true;
      }
      if (late) {
        throw new RefusalException(LOCKED);
      }
    }

    @Override
    public void wake() {
      signal.release();
    }

    @Override
    public void timedOut() {
      late = true;
      signal.release();
    }
  }

  /** Owns its task during the turn, which lasts through cache misses and a run on a worker. */
  private final class TaskWait extends Wait implements TaskOwner {
    private final SlotTask task;
    private final @Nullable TransactionId transaction;
    private final TaskOwner owner;

    TaskWait(SlotTask task, Message.@Nullable Lock lock, TaskOwner owner) {
      super(Slot.of(task), lock == null ? COMMAND_WAIT_MS : Math.min(lock.waitMs(), MAX_LOCK_WAIT_MS));
      this.task = task;
      this.transaction = lock == null ? null : lock.id();
      this.owner = owner;
    }

    @Override
    public @Nullable TransactionId transaction() {
      return transaction;
    }

    @Override
    public void wake() {
      owner.execute(() -> attempt(List.of(task)));
    }

    @Override
    public void timedOut() {
      owner.execute(() -> {
        reject(task);
        owner.back(List.of());
      });
    }

    private void attempt(List<SlotTask> one) {
      boolean away = false;
      try {
        away = executor.runSome(one, new HashMap<>(), this).stopped() == RunResult.Stop.AWAY;
      } finally {
        if (!away) {
          finish();
        }
      }
    }

    @Override
    public void execute(Runnable work) {
      owner.execute(work);
    }

    @Override
    public void back(List<SlotTask> notTaken) {
      if (notTaken.isEmpty()) {
        finish();
      } else {
        attempt(notTaken);
      }
    }

    /** The commands that the owner has held back run in the same turn. */
    private void finish() {
      try {
        owner.back(List.of());
      } finally {
        owner.execute(this::leave);
      }
    }
  }
}
