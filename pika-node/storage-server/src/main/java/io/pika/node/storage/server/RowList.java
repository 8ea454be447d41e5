package io.pika.node.storage.server;

import io.pika.node.storage.TableReads;
import io.pika.node.storage.WouldBlockException;
import io.pika.node.storage.read.RowSink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the rows of a read that has no stream. Adding one cannot fail halfway, as sending it could. One thread. */
final class RowList implements RowSink {
  /** Longer rows are left to a blocking read, which charges them to their tenant. */
  private static final int MAX_ROW_BYTES = 128 << 10;
  private static final byte[] NO_KEY = {};

  final List<TableReads.@Nullable Row> rows = new ArrayList<>();
  private final TableReads.Limits limits;
  private final boolean keepsKeys;
  private final int maxRowBytes;
  private long bytes;

  private RowList(TableReads.Limits limits, boolean keepsKeys, int maxRowBytes) {
    this.limits = limits;
    this.keepsKeys = keepsKeys;
    this.maxRowBytes = maxRowBytes;
  }

  static RowList forScan(TableReads.Limits limits) {
    return new RowList(limits, true, MAX_ROW_BYTES);
  }

  /** Its rows have empty keys. */
  static RowList forGet(TableReads.Limits limits) {
    return new RowList(limits, false, MAX_ROW_BYTES);
  }

  /** The same for a get that may wait. Only the limits bound its rows. */
  static RowList forBlockingGet(TableReads.Limits limits) {
    return new RowList(limits, false, Integer.MAX_VALUE);
  }

  @Override
  public int maxValueBytes() {
    return limits.maxValueBytes();
  }

  @Override
  public void add(ByteBuffer key, ByteBuffer value, int valueLength) {
    int valueBytes = Math.min(valueLength, maxValueBytes());
    if ((long) key.limit() + valueBytes > maxRowBytes) {
      throw new WouldBlockException();
    }
    bytes += key.limit() + valueBytes;
    rows.add(new TableReads.Row(keepsKeys ? copy(key, key.limit()) : NO_KEY, copy(value, valueBytes),
        valueLength));
  }

  private static byte[] copy(ByteBuffer source, int length) {
    byte[] copy = new byte[length];
    source.get(0, copy);
    return copy;
  }

  @Override
  public void addAbsent() {
    rows.add(null);
  }

  void skip() {
    rows.add(TableReads.Row.NOT_READY);
  }

  @Override
  public boolean isEmpty() { return rows.isEmpty(); }

  @Override
  public boolean isFull() {
    return !rows.isEmpty() && (rows.size() >= limits.maxEntries() || bytes >= limits.enoughBytes());
  }
}
