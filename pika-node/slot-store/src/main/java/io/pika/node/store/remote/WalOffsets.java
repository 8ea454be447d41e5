package io.pika.node.store.remote;

import io.pika.node.store.api.StoreException;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How far the table's WAL is committed, and at which offsets its flushes end. Encryption lengthens the last record of an append, so an
 * offset is known only once it is committed. Thread-safe.
 */
public final class WalOffsets {
  /** Longer than a compute node tolerates a WAL outage. */
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

  /** A point between two of the table's frames. */
  static final class Mark {
    /** Empty until it is committed. */
    private OptionalLong offset = OptionalLong.empty();
  }

  private final LongSupplier loggedBytes;
  /** The uncommitted marks, by the logged bytes before them. */
  private final NavigableMap<Long, Mark> marks = new TreeMap<>();
  private long committedBytes;
  private long committed;
  private boolean closed;

  /**
   * Starts at the fenced end of the WAL.
   *
   * @param loggedBytes the size of the table's records in the node log since the fence. Exactly those are appended to the WAL
   */
  public WalOffsets(long end, LongSupplier loggedBytes) {
    this.loggedBytes = loggedBytes;
    this.committed = end;
  }

  /** Marks the end of what the table has logged. */
  synchronized Mark mark() {
    Mark mark = marks.computeIfAbsent(loggedBytes.getAsLong(), _ -> new Mark());
    resolveMarks(committedBytes);
    return mark;
  }

  public synchronized long committed() {
    return committed;
  }

  /**
   * How many logged bytes precede the next mark. An append must end there if the table has other writers, whose records make the offsets
   * inside an append unknown.
   */
  public synchronized long maxAppendBytes() {
    return (marks.isEmpty() ? loggedBytes.getAsLong() : marks.firstKey()) - committedBytes;
  }

  /** Records a commit. Fails if the WAL grew by too little, because reads would then name the wrong offsets. */
  public synchronized void commit(int bytes, long end) {
    if (end < committed + bytes) {
      throw new IllegalStateException(
          "an append of " + bytes + " bytes at offset " + committed + " cannot end at " + end);
    }
    resolveMarks(committedBytes + bytes - 1);
    committedBytes += bytes;
    committed = end;
    resolveMarks(committedBytes);
  }

  private void resolveMarks(long throughBytes) {
    while (!marks.isEmpty() && marks.firstKey() <= throughBytes) {
      Map.Entry<Long, Mark> reached = marks.pollFirstEntry();
      reached.getValue().offset = OptionalLong.of(committed + reached.getKey() - committedBytes);
      notifyAll();
    }
  }

  /** Returns the mark's WAL offset once it is committed; empty if the table is closed before. */
  synchronized OptionalLong await(Mark mark) {
    long deadline = System.nanoTime() + COMMIT_TIMEOUT.toNanos();
    try {
      while (mark.offset.isEmpty() && !closed && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    if (mark.offset.isEmpty() && !closed) {
      throw new StoreException(StoreException.Kind.REMOTE, "the WAL has not committed the buffered writes");
    }
    return mark.offset;
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }
}
