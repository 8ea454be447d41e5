package io.pika.proxy.peer;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultithreadEventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An event loop for local channels. While its work is short, it runs on the socket loop that last submitted some, so a command in a
 * standalone server stays on the thread that read it. Longer work goes to the loop's own thread, and then overlaps with the sockets' I/O.
 *
 * <p>Tasks run in order and one at a time, as on any event loop. Only a thread-local value may differ from one task to the next.
 */
final class CallerRunsLoop extends SingleThreadEventLoop {
  /** Runs that take longer on average are worth two thread switches. */
  static final long SHORT_RUN_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
  /** A socket loop starts no task of this loop after so long a run. */
  static final long MAX_RUN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Queue<Runnable> tasks;
  private final LongSupplier nanoTime;
  private final Runnable runOnCaller = this::runTasks;
  /** Set from the request for a run until its end. Whoever sets it chooses the thread. */
  private final AtomicBoolean claimed = new AtomicBoolean();
  /** The claimed run is for the loop's own thread. */
  private final AtomicBoolean handedOver = new AtomicBoolean();
  private volatile @Nullable Thread ownThread;
  private volatile @Nullable Thread runner;
  private volatile @Nullable EventExecutor caller;
  private volatile long averageRunNanos;
  /** Of the next scheduled task; -1 without one. */
  private volatile long deadlineNanos = -1;

  private CallerRunsLoop(EventLoopGroup parent, Executor thread, Queue<Runnable> tasks,
      LongSupplier nanoTime) {
    super(parent, thread, false, tasks, new ConcurrentLinkedQueue<>(), RejectedExecutionHandlers.reject());
    this.tasks = tasks;
    this.nanoTime = nanoTime;
  }

  /** The clock measures the length of runs. */
  static EventLoopGroup group(int threads, ThreadFactory factory, LongSupplier nanoTime) {
    return new MultithreadEventLoopGroup(threads, factory) {
      @Override
      protected EventLoop newChild(Executor thread, Object... unused) {
        return new CallerRunsLoop(this, thread, new ConcurrentLinkedQueue<>(), nanoTime);
      }
    };
  }

  @Override
  public boolean inEventLoop(Thread thread) {
    return thread.equals(runner);
  }

  @Override
  protected void wakeup(boolean inEventLoop) {
    if (isShuttingDown()) {
      LockSupport.unpark(ownThread);
    } else if (!inEventLoop) {
      if (ThreadExecutorMap.currentExecutor() instanceof SleepingLoop socketLoop) {
        caller = socketLoop;
      }
      requestRun();
    }
  }

  /** Other threads' tasks also go to the last caller: most are replies, which would have to go there next. */
  private void requestRun() {
    if (!claimed.compareAndSet(false, true)) {
      return;
    }
    EventExecutor socketLoop = caller;
    if (socketLoop != null && averageRunNanos < SHORT_RUN_NANOS) {
      try {
        socketLoop.execute(runOnCaller);
        return;
      } catch (RejectedExecutionException stopped) {
        caller = null;
      }
    }
    handedOver.set(true);
    LockSupport.unpark(ownThread);
  }

  /** The run must have been claimed. */
  private void runTasks() {
    runner = Thread.currentThread();
    long startedNanos = nanoTime.getAsLong();
    long nanos = 0;
    try {
      for (Runnable task; nanos < MAX_RUN_NANOS && (task = nextTask()) != null;) {
        safeExecute(task);
        nanos = nanoTime.getAsLong() - startedNanos;
      }
    } finally {
      endRun(nanos);
    }
  }

  private @Nullable Runnable nextTask() {
    Runnable due = nextScheduledTaskDeadlineNanos() < 0 ? null : pollScheduledTask();
    return due == null ? pollTask() : due;
  }

  private void endRun(long nanos) {
    long average = averageRunNanos;
    averageRunNanos = average + (Math.min(nanos, MAX_RUN_NANOS) - average) / 8;
    long deadline = nextScheduledTaskDeadlineNanos();
    if (deadline != deadlineNanos) {
      deadlineNanos = deadline;
      LockSupport.unpark(ownThread);
    }
    runner = null;
    claimed.set(false);
    if (!tasks.isEmpty() && !isShuttingDown()) {
      requestRun();
    }
  }

  @Override
  protected void run() {
    ownThread = Thread.currentThread();
    while (!isShuttingDown()) {
      long deadline = deadlineNanos;
      long waitNanos = deadline < 0 ? Long.MAX_VALUE : deadline - ticker().nanoTime();
      if (handedOver.getAndSet(false) || (waitNanos <= 0 && claimed.compareAndSet(false, true))) {
        runTasks();
      } else {
        pause(waitNanos > 0 ? waitNanos : RETRY_NANOS);
      }
    }
    while (!handedOver.getAndSet(false) && !claimed.compareAndSet(false, true)) {
      pause(RETRY_NANOS);
    }
    // The claim is never released. Netty runs the last tasks on this thread after the return.
    runner = ownThread;
    boolean _ = confirmShutdown();
  }

  /** Netty's loops ignore interrupts, and one that stayed set would end every pause at once. */
  private void pause(long nanos) {
    boolean _ = Thread.interrupted();
    if (nanos == Long.MAX_VALUE) {
      LockSupport.park(this);
    } else {
      LockSupport.parkNanos(this, nanos);
    }
  }
}
