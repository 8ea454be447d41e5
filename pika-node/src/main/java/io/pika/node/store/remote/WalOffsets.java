package io.pika.node.store.remote;

import io.pika.node.store.api.StoreException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** How far the table's WAL is written and committed. Thread-safe. */
public final class WalOffsets {
  /** Longer than a compute node tolerates a WAL outage. */
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

  private final LongSupplier loggedBytes;
  private final long origin;
  private long committed;
  private boolean closed;

  /**
   * Starts at the fenced end of the WAL.
   *
   * @param loggedBytes the size of all records in the node log. From now on, exactly those are appended to the WAL
   */
  public WalOffsets(long end, LongSupplier loggedBytes) {
    this.loggedBytes = loggedBytes;
    this.origin = end - loggedBytes.getAsLong();
    this.committed = end;
  }

  /** Where the WAL will end once it has the whole node log. */
  long logged() {
    return origin + loggedBytes.getAsLong();
  }

  public synchronized long committed() {
    return committed;
  }

  /** Records a commit. Fails if the WAL grew by a different amount, because reads would then name the wrong offsets. */
  public synchronized void commit(int bytes, long end) {
    if (end != committed + bytes) {
      throw new IllegalStateException("the WAL ends at offset " + end + " instead of " + (committed + bytes));
    }
    committed = end;
    notifyAll();
  }

  synchronized void await(long offset) {
    long deadline = System.nanoTime() + COMMIT_TIMEOUT.toNanos();
    try {
      while (committed < offset && !closed && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    if (committed < offset) {
      throw new StoreException(StoreException.Kind.REMOTE, "the WAL has not committed the buffered writes");
    }
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }
}
