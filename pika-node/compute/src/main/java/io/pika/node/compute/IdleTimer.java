package io.pika.node.compute;

import java.util.concurrent.TimeUnit;

/** Measures how long a table has had no command on this node. Its role updates it, and any thread may read it. */
public final class IdleTimer {
  private long commands = -1;
  private long activeAtNanos;
  private volatile long idleMs;

  /**
   * Takes a sample.
   *
   * @param commandCount grows with every command
   */
  public void observe(long commandCount) {
    if (commandCount != commands) {
      commands = commandCount;
      reset();
    } else {
      idleMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - activeAtNanos);
    }
  }

  /** The table is in use without a new command, such as by a long reply. */
  void reset() {
    activeAtNanos = System.nanoTime();
    idleMs = 0;
  }

  /** As of the last sample; 0 before the first. */
  public long idleMs() {
    return idleMs;
  }
}
