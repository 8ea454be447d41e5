package io.pika.node.store;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.ElementWalks;
import io.pika.node.store.slot.SlotCursor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BooleanSupplier;

/** Reads a range of a {@link SlotImage} page by page. No iterator stays open between pages, so the reader may pause for any time. */
final class ImageWalk implements ElementWalk {
  private static final int FIRST_PAGE_ROWS = 256;
  private static final int MAX_PAGE_ROWS = 4096;
  private static final int PAGE_BYTES = 1 << 20;

  private final SlotImage image;
  private final KeyRange.Order order;
  private final Runnable beforePage;
  private final Deque<Map.Entry<byte[], byte[]>> page = new ArrayDeque<>();
  private byte[] from;
  private byte[] to;
  private int pageRows = FIRST_PAGE_ROWS;
  private boolean exhausted;
  private Map.Entry<byte[], byte[]> row = Map.entry(Layout.NO_VALUE, Layout.NO_VALUE);

  /** Only the elements of one collection can be walked downwards. */
  ImageWalk(SlotImage image, SlotCursor.Bounds bounds, KeyRange.Order order, Runnable beforePage) {
    this.image = image;
    this.from = bounds.from();
    this.to = bounds.to();
    this.order = order;
    this.beforePage = beforePage;
  }

  /** Takes the whole range from a window, if it fits. */
  ImageWalk through(ImageWindow window) {
    NavigableMap<byte[], byte[]> rows = Layout.ORDER.compare(from, to) < 0 ? window.read(from, to) : null;
    if (rows != null) {
      (order == KeyRange.Order.UP ? rows : rows.reversed())
          .forEach((key, value) -> page.add(Map.entry(key, value)));
      exhausted = true;
    }
    return this;
  }

  @Override
  public boolean next() {
    if (page.isEmpty() && !exhausted && Layout.ORDER.compare(from, to) < 0) {
      beforePage.run();
      image.withCursor(from, to, this::fill);
      pageRows = Math.min(4 * pageRows, MAX_PAGE_ROWS);
    }
    if (page.isEmpty()) {
      return false;
    }
    row = page.remove();
    return true;
  }

  private void fill(SlotCursor cursor) {
    BooleanSupplier step;
    if (order == KeyRange.Order.UP) {
      cursor.seek(from);
      step = cursor::next;
    } else {
      step = ElementWalks.downwards(cursor, to)::next;
    }
    long bytes = 0;
    while (page.size() < pageRows && bytes < PAGE_BYTES) {
      if (!step.getAsBoolean()) {
        exhausted = true;
        return;
      }
      page.add(Map.entry(cursor.key(), cursor.value()));
      bytes += cursor.key().length + cursor.value().length;
    }
    if (order == KeyRange.Order.UP) {
      from = Layout.after(cursor.key());
    } else {
      to = cursor.key();
    }
  }

  /** The slot-relative key of the current row. */
  byte[] key() {
    return row.getKey();
  }

  @Override
  public byte[] name() {
    return Layout.nameOf(key());
  }

  @Override
  public byte[] value() {
    return row.getValue();
  }

  @Override
  public void close() {
    page.clear();
  }
}
