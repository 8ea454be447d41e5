package io.pika.node.storage.read;

import io.pika.node.log.RecordView;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.ChangeRows;
import io.pika.node.storage.format.ChangeRows.Position;
import io.pika.node.storage.format.ChangeRows.RecordRow;
import io.pika.node.storage.table.RetainedLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Answers one READ_CHANGES. Index rows, stored replies and prepared transactions are left out, and elements unless they are asked for. */
final class ChangeScan implements RecordView.Effects {
  private static final ByteBuffer NO_VALUE = ByteBuffer.allocate(0);
  private static final ByteBuffer FIRST_ENTRY = ByteBuffer.wrap(new byte[]{ChangeRows.ENTRY});
  private static final ByteBuffer FLUSH = ByteBuffer.wrap(new byte[]{ChangeRows.FLUSH});
  /** Bounds the memory for a record with millions of changes. */
  private static final int MAX_PER_RECORD = 1 << 14;

  /** The first byte of an element's key in the log. */
  private static final byte ELEMENT = 2;
  /** The collections between 0, which has the index definitions, and this one hold derived rows. */
  private static final long FIRST_COLLECTION = 256;

  private record Row(ByteBuffer key, ByteBuffer value) {}

  private final RetainedLog log;
  private final ChangeRows.Detail detail;
  private final RowSink rows;
  /** Of the current record. */
  private final List<Row> changes = new ArrayList<>();
  private int changeCount;
  private Position next = new Position(0, 0);
  /** Records are passed over until one is later than this. */
  private OptionalLong seekingMs = OptionalLong.empty();
  private boolean full;

  ChangeScan(RetainedLog log, ChangeRows.Detail detail, RowSink rows) {
    this.detail = detail;
    this.log = log;
    this.rows = rows;
  }

  void run(ChangeRows.Start start, long end) throws StorageException {
    boolean retained = moveTo(start);
    for (boolean first = true; retained && next.offset() < end
        && (first || seekingMs.isPresent()); first = false) {
      retained = log.read(next.offset(), end, (_, records) -> scan(records.duplicate()));
    }
    rows.add(retained ? new RecordRow(next, 0, 0).encode() : ChangeRows.expired(log.startMs()), NO_VALUE, 0);
  }

  private boolean moveTo(ChangeRows.Start start) throws StorageException {
    if (start instanceof ChangeRows.After(long timeMs)) {
      OptionalLong offset = log.seek(timeMs);
      seekingMs = OptionalLong.of(timeMs);
      next = new Position(offset.orElse(0), 0);
      return offset.isPresent();
    }
    next = (Position) start;
    return true;
  }

  private void scan(ByteBuffer records) throws StorageException {
    while (records.hasRemaining() && !full) {
      RecordView record = new RecordView(records);
      if (record.timeMs() > seekingMs.orElse(Long.MIN_VALUE)) {
        seekingMs = OptionalLong.empty();
        add(record);
      }
      next = full ? next : new Position(next.offset() + record.header().bytes(), 0);
    }
  }

  private void add(RecordView record) throws StorageException {
    changes.clear();
    changeCount = 0;
    record.replay(this);
    int added = 0;
    for (; added < changes.size() && !rows.isFull(); added++) {
      if (added == 0) {
        rows.add(new RecordRow(next, record.timeMs(), record.header().slot()).encode(), NO_VALUE, 0);
      }
      Row row = changes.get(added);
      rows.add(row.key, row.value, row.value.limit());
    }
    next = new Position(next.offset(), next.skip() + added);
    full = next.skip() < changeCount;
  }

  @Override
  public void put(ByteBuffer key, ByteBuffer value) {
    if (key.get(0) == ChangeRows.ENTRY) {
      collect(key, value);
    } else {
      collectElements(key, NO_VALUE);
    }
  }

  @Override
  public void delete(ByteBuffer key) {
    put(key, NO_VALUE);
  }

  /** Serverless slots are never split, so only a flush deletes a range of entries. */
  @Override
  public void deleteRange(ByteBuffer from, ByteBuffer to) {
    if (from.equals(FIRST_ENTRY)) {
      collect(FLUSH, NO_VALUE);
    } else {
      collectElements(from, to);
    }
  }

  private void collectElements(ByteBuffer from, ByteBuffer to) {
    if (detail == ChangeRows.Detail.ELEMENTS && from.get(0) == ELEMENT
        && (from.getLong(1) == 0 || from.getLong(1) >= FIRST_COLLECTION)) {
      collect(ChangeRows.ElementsRow.encode(from, to), NO_VALUE);
    }
  }

  private void collect(ByteBuffer key, ByteBuffer value) {
    if (changeCount++ >= next.skip() && changes.size() < MAX_PER_RECORD) {
      changes.add(new Row(key, value));
    }
  }
}
