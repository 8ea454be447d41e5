package io.pika.node.store.remote;

import io.pika.node.storage.TableReads;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.format.Layout;
import java.util.Arrays;

/** Iterates over [from, to) of one slot, page by page. */
final class PageIterator implements EngineIterator {
  private final PageSource source;
  private final byte[] from;
  private final byte[] to;
  private final Runnable onClose;
  private TableReads.Direction direction = TableReads.Direction.FORWARD;
  private Page page;
  private int row;
  /** The rows of the page that lie within the bounds are [first, end). */
  private int first;
  private int end;

  PageIterator(PageSource source, byte[] from, byte[] to, Runnable onClose) {
    this.source = source;
    this.from = max(from, Layout.DATA_FROM);
    this.to = min(to, Layout.DATA_TO);
    this.onClose = onClose;
    this.page = Page.empty(from, to, 0);
  }

  @Override
  public void seek(byte[] key) {
    direction = TableReads.Direction.FORWARD;
    row = -1;
    for (byte[] at = max(key, from); !valid() && Layout.ORDER.compare(at, to) < 0; at = page.to) {
      enter(source.page(new TableReads.Range(at, to, direction)));
      row = page.ceiling(at);
    }
  }

  @Override
  public void seekBefore(byte[] key) {
    direction = TableReads.Direction.REVERSE;
    row = -1;
    for (byte[] at = min(key, to); !valid() && Layout.ORDER.compare(from, at) < 0; at = page.from) {
      enter(source.page(new TableReads.Range(from, at, direction)));
      row = page.ceiling(at) - 1;
    }
  }

  private void enter(Page next) {
    page = next;
    first = Layout.ORDER.compare(next.from, from) < 0 ? next.ceiling(from) : 0;
    end = Layout.ORDER.compare(to, next.to) < 0 ? next.ceiling(to) : next.rows();
  }

  @Override
  public void next() {
    if (++row == end) {
      seek(page.to);
    }
  }

  @Override
  public void previous() {
    if (--row < first) {
      seekBefore(page.from);
    }
  }

  @Override
  public boolean valid() {
    return first <= row && row < end;
  }

  @Override
  public byte[] key() {
    return page.key(row);
  }

  @Override
  public int valueLength() {
    return page.valueLength(row);
  }

  @Override
  public byte[] value() {
    return value(Integer.MAX_VALUE);
  }

  @Override
  public byte[] value(int maxBytes) {
    if (page.hasValue(row, maxBytes)) {
      return page.value(row, maxBytes);
    }
    byte[] key = key();
    if (valueLength() > RemoteSnapshot.MAX_SCANNED_VALUE_BYTES) {
      byte[] value = source.longValue(key);
      return value.length <= maxBytes ? value : Arrays.copyOf(value, maxBytes);
    }
    // From the edge of the page if possible, where the previous scan may have ended: that is how read-ahead detects a sequence.
    enter(source.pageWithValues(direction == TableReads.Direction.FORWARD
        ? new TableReads.Range(row == 0 ? page.from : Layout.after(page.key(row - 1)), to, direction)
        : new TableReads.Range(from, row == page.rows() - 1 ? page.to : page.key(row + 1), direction)));
    row = page.search(key);
    if (row < 0 || !page.hasValue(row, maxBytes)) {
      throw source.keyVanished();
    }
    return page.value(row, maxBytes);
  }

  @Override
  public void close() {
    onClose.run();
  }

  private static byte[] min(byte[] one, byte[] other) {
    return Layout.ORDER.compare(one, other) <= 0 ? one : other;
  }

  private static byte[] max(byte[] one, byte[] other) {
    return Layout.ORDER.compare(one, other) >= 0 ? one : other;
  }
}
