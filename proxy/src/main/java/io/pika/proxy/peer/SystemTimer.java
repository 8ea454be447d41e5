package io.pika.proxy.peer;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Real time: one thread for all deadlines of the process. It wakes when one is due, and not before: an idle node should cost nothing. */
public final class SystemTimer implements PeerTimer, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SystemTimer.class);

  /** After the end nothing is called any more, and nobody is told. */
  private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1,
      new DefaultThreadFactory("timer", true), new ThreadPoolExecutor.DiscardPolicy());
  private final long startNanos = System.nanoTime();

  @Override
  public long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  @Override
  public void after(long delayMs, Runnable task) {
    thread.schedule(() -> run(task), delayMs, TimeUnit.MILLISECONDS);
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
