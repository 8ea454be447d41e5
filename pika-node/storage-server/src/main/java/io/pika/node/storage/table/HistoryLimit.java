package io.pika.node.storage.table;

import java.util.function.LongSupplier;

/**
 * How many bytes of history a table may keep. Beyond that, its oldest history expires before the retention window has passed.
 *
 * @param ratio the limit as a multiple of the table's size; 0: no limit of any kind
 * @param allowanceBytes what a table may keep however small it is
 * @param spaceBytes what the store's disk has room for at the moment, which overrides the allowance; never blocks
 */
public record HistoryLimit(int ratio, long allowanceBytes, LongSupplier spaceBytes) {
  @SuppressWarnings("UnnecessaryLambda") // One instance, so that equal limits are equal records.
  private static final LongSupplier UNLIMITED_SPACE = () -> Long.MAX_VALUE;
  public static final HistoryLimit NONE = new HistoryLimit(0, 0);

  /** For a store that does not fill up. */
  public HistoryLimit(int ratio, long allowanceBytes) {
    this(ratio, allowanceBytes, UNLIMITED_SPACE);
  }

  public HistoryLimit within(LongSupplier space) {
    return new HistoryLimit(ratio, allowanceBytes, space);
  }

  /**
   * Lowers the allowance to what a table of the quota's size may keep, but not below the deltas of one fold.
   *
   * @param quotaBytes 0: no quota
   */
  public HistoryLimit forQuota(long quotaBytes) {
    return quotaBytes == 0
        ? this
        : new HistoryLimit(ratio,
            Math.min(allowanceBytes, Math.max(FoldPolicy.MAX_TAIL_BYTES, multiple(quotaBytes))), spaceBytes);
  }

  public boolean isExceeded(long historyBytes, long tableBytes) {
    return ratio > 0 && historyBytes > Math.min(spaceBytes.getAsLong(),
        Math.max(allowanceBytes, multiple(tableBytes)));
  }

  private long multiple(long bytes) {
    return ratio > 0 && bytes > Long.MAX_VALUE / ratio ? Long.MAX_VALUE : ratio * bytes;
  }
}
