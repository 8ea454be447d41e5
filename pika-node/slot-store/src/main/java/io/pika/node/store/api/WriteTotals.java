package io.pika.node.store.api;

/**
 * How much of a slot this process has made as its leader. It begins anew when the slot is copied from elsewhere.
 *
 * @param records in the log
 * @param bytes of them; those of a few more may be in it
 */
public record WriteTotals(long records, long bytes) {
  public static final WriteTotals NOTHING = new WriteTotals(0, 0);

  /** What came after an earlier one. */
  public WriteTotals since(WriteTotals before) {
    return records < before.records
        ? this
        : new WriteTotals(records - before.records, Math.max(0, bytes - before.bytes));
  }
}
