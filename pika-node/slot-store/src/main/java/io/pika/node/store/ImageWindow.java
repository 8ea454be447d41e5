package io.pika.node.store;

import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotCursor;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A buffer of adjacent rows of a {@link SlotImage}, which saves a remote engine a call per read. It reads further ahead while that pays. */
final class ImageWindow {
  private static final int MIN_ROWS = 16;
  private static final int MAX_ROWS = 2048;
  private static final int MAX_BYTES = 256 << 10;

  private final SlotImage image;
  /** Every row from {@link #start} to {@link #end}, exclusive. */
  private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Layout.ORDER);
  private byte[] start = Layout.NO_VALUE;
  private byte[] end = Layout.NO_VALUE;
  private long usedRows;

  ImageWindow(SlotImage image) {
    this.image = image;
  }

  /** The rows of a range before the expiry index, valid until the next call; null if they are too many. One row always fits. */
  @Nullable
  NavigableMap<byte[], byte[]> read(byte[] from, byte[] to) {
    if (!covers(from, to)) {
      image.withCursor(from, Layout.EXPIRY_FROM, cursor -> fill(cursor, from));
    }
    if (!covers(from, to)) {
      return null;
    }
    NavigableMap<byte[], byte[]> found = rows.subMap(from, true, to, false);
    usedRows += found.size();
    return found;
  }

  private boolean covers(byte[] from, byte[] to) {
    return Layout.ORDER.compare(start, from) <= 0 && Layout.ORDER.compare(to, end) <= 0;
  }

  private void fill(SlotCursor cursor, byte[] from) {
    int limit = Math.clamp(4 * usedRows, MIN_ROWS, MAX_ROWS);
    usedRows = 0;
    rows.clear();
    start = from;
    cursor.seek(from);
    long bytes = 0;
    while (rows.size() < limit && bytes < MAX_BYTES) {
      if (!cursor.next()) {
        end = Layout.EXPIRY_FROM;
        return;
      }
      rows.put(cursor.key(), cursor.value());
      bytes += cursor.key().length + cursor.value().length;
    }
    end = Layout.after(rows.lastKey());
  }
}
