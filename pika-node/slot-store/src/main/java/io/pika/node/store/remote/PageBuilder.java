package io.pika.node.store.remote;

import io.pika.node.store.format.Layout;
import java.util.Arrays;

/** Builds one {@link Page} from rows in key order. */
final class PageBuilder {
  private byte[] data;
  private int[] starts = new int[16];
  private int rows;
  private boolean referenced;
  private boolean hot;

  PageBuilder(int expectedBytes) {
    this.data = new byte[expectedBytes];
  }

  /** Starts another page in the same array, unless the last page has taken it. */
  void clear() {
    if (data.length == bytes()) {
      data = new byte[data.length + 1];
    }
    rows = 0;
    referenced = false;
    hot = false;
  }

  int bytes() {
    return starts[rows];
  }

  /** Adds a row. Of a value that is shorter than {@code valueLength}, only the entry's head is kept. */
  void add(byte[] key, byte[] value, int valueLength) {
    int held = value.length == valueLength ? valueLength : Math.min(value.length, Layout.HEAD_BYTES);
    int start = bytes();
    int keyStart = start + Page.ROW_HEADER_BYTES;
    reserve(1, Page.ROW_HEADER_BYTES + key.length + held);
    Page.INT.set(data, start, key.length);
    Page.INT.set(data, start + Integer.BYTES, valueLength);
    System.arraycopy(key, 0, data, keyStart, key.length);
    System.arraycopy(value, 0, data, keyStart + key.length, held);
    starts[++rows] = keyStart + key.length + held;
  }

  /** Copies the rows [first, end) of a page, and inherits its access hints. */
  void copy(Page source, int first, int end) {
    int length = source.starts[end] - source.starts[first];
    int shift = bytes() - source.starts[first];
    reserve(end - first, length);
    System.arraycopy(source.data, source.starts[first], data, bytes(), length);
    for (int row = first; row < end; row++) {
      starts[++rows] = source.starts[row + 1] + shift;
    }
    referenced |= source.referenced;
    hot |= source.hot && end > first;
  }

  private void reserve(int moreRows, int moreBytes) {
    if (rows + moreRows >= starts.length) {
      starts = Arrays.copyOf(starts, Math.max(rows + moreRows + 1, 2 * starts.length));
    }
    if (bytes() + moreBytes > data.length) {
      data = Arrays.copyOf(data, Math.max(bytes() + moreBytes, 2 * data.length));
    }
  }

  Page build(byte[] from, byte[] to, long version) {
    Page page = new Page(from, to, version, data.length == bytes() ? data : Arrays.copyOf(data, bytes()),
        Arrays.copyOf(starts, rows + 1));
    page.referenced = referenced;
    page.hot = hot;
    return page;
  }
}
