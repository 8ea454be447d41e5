package io.pika.proxy.peer;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that sleeps without a timer while nothing is scheduled. Netty's handlers can do that, but its loop (4.2.18 at least) tells them "in a second"
 * then: a timer of the kernel's is set and taken back each time, which is a twentieth of what a single request costs.
 */
class SleepingLoop extends SingleThreadIoEventLoop {
  /** Netty runs tasks for up to a second before it reads a socket, and pipelined HTTP requests can keep each other going as tasks. */
  private static final long MAX_TASKS_MS = 2;

  private boolean hasDeadline;
  private long tasksEndNanos;
  private int tasksPolled;

  /** The constructor of this class, or of a subclass. */
  interface Maker {
    SleepingLoop make(IoEventLoopGroup parent, Executor thread, IoHandlerFactory handlers);
  }

  SleepingLoop(IoEventLoopGroup parent, Executor thread, IoHandlerFactory handlers) {
    super(parent, thread, handlers, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), MAX_TASKS_MS);
  }

  static EventLoopGroup group(int threads, ThreadFactory factory, IoHandlerFactory handlers, Maker loops) {
    return new MultiThreadIoEventLoopGroup(threads, factory, handlers) {
      @Override
      protected IoEventLoop newChild(Executor thread, IoHandlerFactory each, Object... unused) {
        return loops.make(this, thread, each);
      }
    };
  }

  /** Netty checks the time only after every 64 tasks, which is a second if a task of 15 ms keeps submitting itself. */
  @Override
  protected boolean runAllTasks(long timeoutNanos) {
    hasDeadline = true;
    tasksEndNanos = System.nanoTime() + Math.max(timeoutNanos, TimeUnit.MILLISECONDS.toNanos(MAX_TASKS_MS));
    tasksPolled = 0;
    try {
      return super.runAllTasks(timeoutNanos);
    } finally {
      hasDeadline = false;
    }
  }

  @Override
  protected @Nullable Runnable pollTask() {
    boolean isTimeUp = hasDeadline && tasksPolled++ > 0 && hasTasks()
        && System.nanoTime() - tasksEndNanos >= 0;
    return isTimeUp ? null : super.pollTask();
  }

  /** -1: there is none. */
  @Override
  protected long deadlineNanos() {
    return nextScheduledTaskDeadlineNanos();
  }
}
