package io.pika.node.type;

import java.util.function.BooleanSupplier;

/**
 * How much of a collection one page of a scan looks at: about as many elements as the client asks for, but within
 * bounds, for the slot is locked meanwhile and the page is held in memory. A collection that Redis would keep as a
 * listpack or intset comes in one page, as from Redis.
 */
public final class PageBudget {
  private static final int ELEMENTS_MAX = 10_000;
  private static final long BYTES_MAX = 1 << 20;

  private final long count;
  private long elements;
  private long bytes;

  /** @param count what the client asks for, above 0 */
  public PageBudget(long count) {
    this.count = Math.min(count, ELEMENTS_MAX);
  }

  /** For the first page of a collection of this size. The test reads its elements, so it runs only if the answer matters. */
  public PageBudget forFirstPage(long size, BooleanSupplier isCompact) {
    return size > count && isCompact.getAsBoolean() ? new PageBudget(size) : this;
  }

  public void take(int elementBytes) {
    elements++;
    bytes += elementBytes;
  }

  public boolean isSpent() { return elements >= count || bytes >= BYTES_MAX; }
}
