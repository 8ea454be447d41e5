package io.pika.node.history;

import io.pika.node.storage.TableReads;
import io.pika.node.storage.format.ChangeRows;
import io.pika.node.storage.format.ChangeRows.Position;
import io.pika.node.storage.format.ChangeRows.RecordRow;
import java.util.ArrayList;
import java.util.List;

/** What a storage server answers. */
sealed interface ChangePage {
  /** The objects of a change, beside its bytes. */
  int CHANGE_HEAP_BYTES = 160;

  /** Its size includes the changes that were cut off its start. */
  record Found(List<Change> changes, Position next, int heapBytes) implements ChangePage {
    Found from(int index) {
      return new Found(changes.subList(index, changes.size()), next, heapBytes);
    }
  }

  record Expired(long historyStartMs) implements ChangePage {}

  static ChangePage decode(List<TableReads.Row> rows) {
    if (rows.getLast().key()[0] == ChangeRows.EXPIRED) {
      return new Expired(ChangeRows.historyStartMs(rows.getLast().key()));
    }
    List<Change> changes = new ArrayList<>();
    RecordRow record = RecordRow.decode(rows.getFirst().key());
    int skip = 0;
    int bytes = 0;
    for (TableReads.Row row : rows) {
      if (row.key()[0] == ChangeRows.RECORD) {
        record = RecordRow.decode(row.key());
        skip = record.position().skip();
      } else {
        changes.add(new Change(new Position(record.position().offset(), ++skip), record.timeMs(),
            record.slot(), row));
        bytes += CHANGE_HEAP_BYTES + changes.getLast().bytes();
      }
    }
    return new Found(changes, record.position(), bytes);
  }
}
