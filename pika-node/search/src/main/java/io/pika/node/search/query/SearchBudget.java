package io.pika.node.search.query;

import io.pika.proxy.protocol.RefusalException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** Bounds the time and memory of one search on one node, and counts what it reads. For one thread. */
public final class SearchBudget {
  public static final long MAX_MILLIS = 20_000;
  public static final long MAX_BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 16, 8L << 20,
      48L << 20);
  private static final int STEPS_PER_CHECK = 4096;

  private final long deadlineNanos;
  private final LongConsumer holds;
  private long steps;
  private long heldBytes;
  private long rowsRead;

  public SearchBudget(long millis) {
    this(millis, _ -> {});
  }

  /** @param holds is told how many bytes the search needs in all, and may throw to stop it */
  public SearchBudget(long millis, LongConsumer holds) {
    this.holds = holds;
    deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  public boolean isTimeUp() { return System.nanoTime() - deadlineNanos > 0; }

  public void spend(long more) {
    steps += more;
    if (steps >= STEPS_PER_CHECK) {
      steps = 0;
      checkTime();
    }
  }

  public void checkTime() {
    if (isTimeUp()) {
      throw new RefusalException("ERR Timeout limit was reached");
    }
  }

  public void read(int rows) {
    rowsRead += rows;
    checkTime();
  }

  public long rowsRead() {
    return rowsRead;
  }

  /** A negative number releases memory. */
  public void hold(long bytes) {
    checkRoom(bytes);
    heldBytes += bytes;
  }

  public void checkRoom(long bytes) {
    if (heldBytes + bytes > MAX_BYTES) {
      throw new RefusalException(
          "ERR the results need more than " + MAX_BYTES + " bytes; narrow the query, or use LIMIT or RETURN");
    }
    holds.accept(heldBytes + bytes);
  }
}
