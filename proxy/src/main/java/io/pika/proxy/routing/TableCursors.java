package io.pika.proxy.routing;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Table;
import org.jspecify.annotations.Nullable;

/**
 * The SCAN cursors that the clients of one table see. A reshard or a restore in place can give a serverless table another slot count, which
 * changes the order of its keys. So its cursors name the slot plus the slot count: counts are powers of two, and no two of them share such a
 * sum. A cursor of another count starts the scan again.
 *
 * @param slotOffset the slot count; 0 for a classic table, for a single slot, and while older gateways may get the cursor
 */
public record TableCursors(ScanCursor form, int slotOffset) {
  public static TableCursors of(@Nullable Table table, int featureLevel) {
    int slots = table != null && table.isServerless() ? table.slots() : 0;
    return new TableCursors(ScanCursor.at(featureLevel),
        slots > 1 && featureLevel >= FeatureLevel.LARGE_TABLES ? slots : 0);
  }

  /** 0, the end of a scan, stays 0. */
  public long toClient(long cursor) {
    return cursor == 0 ? 0 : form.toClient(cursor + ((long) slotOffset << ScanCursor.SLOT_SHIFT));
  }

  /** Leaves negative numbers and those beyond all slots unchanged. */
  public long fromClient(long cursor) {
    long wide = form.fromClient(cursor);
    long named = wide >>> ScanCursor.SLOT_SHIFT;
    if (slotOffset == 0 || named >= Table.MAX_SLOTS) {
      return wide;
    }
    return Long.highestOneBit(named) == slotOffset ? wide - ((long) slotOffset << ScanCursor.SLOT_SHIFT) : 0;
  }
}
