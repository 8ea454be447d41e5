package io.pika.node.log;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides how long a commit waits for more records, like PostgreSQL's {@code commit_delay}. One thread.
 *
 * <p>Clients that were answered by one commit usually write again at once. If the next commit starts immediately, they miss it, and two
 * halves of the clients take turns. So it waits until about as many bytes are queued as all clients had under way, for at most the usual
 * time of a commit. A lone writer never waits. If the clients do not come back, it waits for fewer and fewer commits.
 */
public final class CommitDelay {
  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final int MAX_SKIPPED_COMMITS = 63;

  private final long maxBatchBytes;
  private long usualNanos;
  private long targetBytes;
  /** How many commits go without a delay after the next useless one, and how many still do after the last. */
  private int backoff;
  private int skip;

  /** Returns when that many bytes are queued, or after the time. */
  public interface Waiter {
    void await(long bytes, long nanos) throws InterruptedException;
  }

  public CommitDelay(long maxBatchBytes) {
    this.maxBatchBytes = maxBatchBytes;
  }

  /**
   * Call it before the commit's replies are sent.
   *
   * @param frames of the node log in the commit
   * @param arrivedBytes what was queued during the commit
   */
  public void committed(int frames, long bytes, long arrivedBytes, long nanos) {
    usualNanos += (Math.min(nanos, MAX_DELAY_NANOS) - usualNanos) / 8;
    long underWay = bytes + arrivedBytes;
    targetBytes = frames <= 1 && arrivedBytes == 0 ? 0 : Math.min(maxBatchBytes, underWay - underWay / 16);
  }

  /** Call it before each commit. */
  public void await(LongSupplier queuedBytes, Waiter waiter) throws InterruptedException {
    long before = queuedBytes.getAsLong();
    if (before == 0 || before >= targetBytes) {
      return;
    }
    if (skip > 0) {
      skip--;
      return;
    }
    waiter.await(targetBytes, usualNanos);
    boolean useful = 2 * (queuedBytes.getAsLong() - before) > targetBytes - before;
    skip = useful ? 0 : backoff;
    backoff = useful ? 0 : Math.min(MAX_SKIPPED_COMMITS, 2 * backoff + 1);
  }
}
