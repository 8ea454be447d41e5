package io.pika.proxy.peer;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.pika.core.time.TimeoutClock;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Real time: one thread for all deadlines of the process. It wakes when one is due, and not before: an idle node should cost nothing. */
public final class SystemTimer implements PeerTimer, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SystemTimer.class);
  /** Keeps the thread from spinning while the clock stands still. */
  private static final long MIN_REPEAT_MS = 20;

  /** After the end nothing is called any more, and nobody is told. */
  private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1,
      new DefaultThreadFactory("timer", true), new ThreadPoolExecutor.DiscardPolicy());
  private final TimeoutClock clock;
  private final long startNanos;

  public SystemTimer() {
    this(TimeoutClock.of(System::nanoTime));
  }

  SystemTimer(TimeoutClock clock) {
    this.clock = clock;
    this.startNanos = clock.nanos();
  }

  /** A timer that skips the pauses of this process, and extends timeouts while it is starved. */
  public static SystemTimer pauseAware() {
    return new SystemTimer(TimeoutClock.system());
  }

  @Override
  public long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - startNanos);
  }

  @Override
  public long realMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  @Override
  public long extensionMs() {
    return clock.extensionMs();
  }

  @Override
  public void after(long delayMs, Runnable task) {
    long startedMs = nowMs();
    thread.schedule(() -> {
      long elapsedMs = nowMs() - startedMs;
      if (elapsedMs < delayMs) {
        after(Math.max(delayMs - elapsedMs, MIN_REPEAT_MS), task);
      } else {
        run(task);
      }
    }, delayMs, TimeUnit.MILLISECONDS);
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException bug) {
      LOG.error("Internal error in a scheduled task", bug);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
