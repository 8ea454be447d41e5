package io.pika.node.fairness;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of a {@link FairQueue} with bounded concurrency. A share starts a task only while it runs fewer than there are free
 * places, so one whose tasks are stuck leaves about half of the places to the others. Thread-safe.
 *
 * <p>A task that {@linkplain #beginWait waits for the network} exchanges its place for a part of a memory budget, which is divided by the
 * same rule. It goes on afterwards without a place, because the tasks that have the places may wait for a lock that it holds. It then
 * delays only new tasks of its own share.
 */
public final class FairExecutor {
  /** The least that a task without a place is charged. It stands for its thread and buffers, and so bounds the number of threads. */
  public static final long MIN_CHARGE_BYTES = 256 << 10;
  /** A task that receives more has freed the earlier data, or moved it off the heap. */
  private static final long MAX_CHARGE_BYTES = 8 << 20;
  /** A charge may grow until its share holds this many times what is free, so that new waits cannot starve the tasks that have begun. */
  private static final int GROWTH_FACTOR = 3;
  private static final long GROWTH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final ScopedValue<Task> CURRENT = ScopedValue.newInstance();

  /** Ends on the thread that began it. */
  public interface Wait extends AutoCloseable {
    Wait NONE = () -> {};

    @Override
    void close();
  }

  /** What the started tasks of a share hold. */
  private static final class Usage {
    int tasks;
    /** Those that do not wait for the network. */
    int running;
    int places;
    /** Those that wait for more memory or a place. */
    int growing;
    long bytes;
  }

  private final class Task {
    final Share share;
    final Runnable work;
    boolean hasPlace = true;
    long receivedBytes;
    long chargedBytes;

    Task(Share share, Runnable work) {
      this.share = share;
      this.work = work;
    }

    @Nullable
    Wait beginWait(long bytes) throws InterruptedException {
      return pause(this, bytes);
    }
  }

  private final Executor threads;
  private final FairQueue<Share, Task> queue;
  private final Map<Share, Usage> usages = new HashMap<>();
  private int freePlaces;
  private long freeBytes;
  private boolean stopped;

  /**
   * Creates an idle executor whose tasks keep their places while they wait.
   *
   * @param threads must start each task at once, on another thread, until {@link #stop} is called
   */
  public FairExecutor(Executor threads, int maxRunning, int maxQueued) {
    this(threads, maxRunning, maxQueued, 0);
  }

  /** The same with a budget for tasks that have given up their places. */
  public FairExecutor(Executor threads, int maxRunning, int maxQueued, long waitingBytes) {
    this.threads = threads;
    this.queue = new FairQueue<>(maxQueued, _ -> 1);
    this.freePlaces = maxRunning;
    this.freeBytes = waitingBytes;
  }

  /** Of the task on this thread; null if there is none. */
  public static @Nullable Share currentShare() {
    return CURRENT.isBound() ? CURRENT.get().share : null;
  }

  /**
   * Lets another task start while the one on this thread, if there is one, waits for the network. It blocks only if that task has waited
   * before, and its share has neither the memory nor a place for it.
   *
   * @param bytes the memory that the answer takes, which is charged until the task ends
   * @return null if no room became free in time, which cannot happen for 0 bytes
   */
  public static @Nullable Wait beginWait(long bytes) throws InterruptedException {
    return CURRENT.isBound() ? CURRENT.get().beginWait(bytes) : Wait.NONE;
  }

  /** Returns false if the share has no room in the queue, or after a stop. */
  public synchronized boolean offer(Share share, Runnable work) {
    if (stopped || !queue.offer(share, new Task(share, work))) {
      return false;
    }
    dispatch();
    return true;
  }

  private void dispatch() {
    while (!stopped && freePlaces > 0) {
      Task task = queue.poll(this::mayStart);
      if (task == null) {
        return;
      }
      Usage usage = usage(task);
      usage.tasks++;
      usage.running++;
      changePlaces(task, 1);
      threads.execute(() -> {
        try {
          ScopedValue.where(CURRENT, task).run(task.work);
        } finally {
          finish(task);
        }
      });
    }
  }

  private boolean mayStart(Task task) {
    Usage usage = usages.get(task.share);
    return usage == null || (usage.running < freePlaces && usage.growing == 0);
  }

  private Usage usage(Task task) {
    return usages.computeIfAbsent(task.share, _ -> new Usage());
  }

  /** Takes a place with 1, and gives it back with -1. */
  private void changePlaces(Task task, int change) {
    task.hasPlace = change > 0;
    usage(task).places += change;
    freePlaces -= change;
  }

  private void charge(Task task, long bytes) {
    task.chargedBytes += bytes;
    usage(task).bytes += bytes;
    freeBytes -= bytes;
  }

  private synchronized @Nullable Wait pause(Task task, long bytes) throws InterruptedException {
    Usage usage = usage(task);
    long received = Math.min(task.receivedBytes + bytes, MAX_CHARGE_BYTES);
    long growth = Math.max(MIN_CHARGE_BYTES, received) - task.chargedBytes;
    if (!task.hasPlace && growth > 0 && !awaitRoom(task, growth)) {
      return null;
    }
    task.receivedBytes = received;
    if (task.hasPlace) {
      if (usage.bytes + growth > freeBytes) {
        return Wait.NONE;
      }
      changePlaces(task, -1);
    }
    charge(task, growth);
    usage.running--;
    changed();
    return () -> resume(usage);
  }

  /** Returns true when the charge may grow, or the task has a place again. */
  private boolean awaitRoom(Task task, long growth) throws InterruptedException {
    Usage usage = usage(task);
    long deadline = System.nanoTime() + GROWTH_TIMEOUT_NANOS;
    usage.growing++;
    try {
      while (growth > freeBytes || usage.bytes + growth > GROWTH_FACTOR * freeBytes) {
        if (usage.places < freePlaces) {
          changePlaces(task, 1);
          return true;
        }
        long leftNanos = deadline - System.nanoTime();
        if (leftNanos <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
      }
      return true;
    } finally {
      usage.growing--;
    }
  }

  private synchronized void resume(Usage usage) {
    usage.running++;
  }

  private synchronized void finish(Task task) {
    if (task.hasPlace) {
      changePlaces(task, -1);
    }
    charge(task, -task.chargedBytes);
    Usage usage = usage(task);
    usage.running--;
    if (--usage.tasks == 0) {
      usages.remove(task.share);
    }
    changed();
  }

  private void changed() {
    notifyAll();
    dispatch();
  }

  public synchronized long queued() {
    return queue.weight();
  }

  /** Starts no more tasks. */
  public synchronized void stop() {
    stopped = true;
  }
}
