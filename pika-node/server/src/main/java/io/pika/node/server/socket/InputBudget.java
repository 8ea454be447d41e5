package io.pika.node.server.socket;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bytes of requests that the whole node holds for its clients: read and not answered yet. One client alone is
 * bounded by client-query-buffer-limit; this bounds all of them together. Any thread.
 */
public final class InputBudget {
  /** What every client may hold although the node is over its limit, so that small commands go on. */
  public static final long SMALL_BYTES = 64 << 10;
  /** The same where thousands do that. */
  public static final int TINY_BYTES = 4 << 10;

  private final AtomicLong used = new AtomicLong();
  private final long ceiling;
  private volatile long limit;

  /** @param ceilingBytes beyond this and the limit, memory is about to run out */
  public InputBudget(long limitBytes, long ceilingBytes) {
    this.limit = limitBytes;
    this.ceiling = ceilingBytes;
  }

  public void limit(long bytes) {
    limit = bytes;
  }

  /**
   * Counts a change of the memory that one client holds. False when it grows while the node is over its limit, and is not small: that client is the one to go.
   * The change is counted all the same, and is taken back when it is gone.
   *
   * @param filled how much of it is requests
   */
  public boolean change(long before, long after, long filled) {
    long now = used.addAndGet(after - before);
    return after <= before || now <= limit || (now <= ceiling ? filled <= SMALL_BYTES : after <= TINY_BYTES);
  }

  public long used() {
    return used.get();
  }
}
