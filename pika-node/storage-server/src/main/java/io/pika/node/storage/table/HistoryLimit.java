package io.pika.node.storage.table;

/**
 * How many bytes of history a table may keep. Beyond that, its oldest history expires before the retention window has passed.
 *
 * @param ratio the limit as a multiple of the table's size; 0: no limit
 * @param allowanceBytes what a table may keep however small it is
 */
public record HistoryLimit(int ratio, long allowanceBytes) {
  public static final HistoryLimit NONE = new HistoryLimit(0, 0);

  /**
   * Lowers the allowance to what a table of the quota's size may keep, but not below the deltas of one fold.
   *
   * @param quotaBytes 0: no quota
   */
  public HistoryLimit forQuota(long quotaBytes) {
    return quotaBytes == 0
        ? this
        : new HistoryLimit(ratio,
            Math.min(allowanceBytes, Math.max(FoldPolicy.MAX_TAIL_BYTES, multiple(quotaBytes))));
  }

  public boolean isExceeded(long historyBytes, long tableBytes) {
    return ratio > 0 && historyBytes > Math.max(allowanceBytes, multiple(tableBytes));
  }

  private long multiple(long bytes) {
    return ratio > 0 && bytes > Long.MAX_VALUE / ratio ? Long.MAX_VALUE : ratio * bytes;
  }
}
