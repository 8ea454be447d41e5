package io.pika.node.storage;

import io.pika.core.model.Table;
import io.pika.node.store.api.SlotEntry;
import io.pika.node.store.api.SlotSummary;
import java.util.List;

/** Where a compute node gets the contents of its table. */
public interface TableSource {
  /** Receives each slot that has records, in ascending order, on the thread that loads. */
  interface Sink {
    /** The next entries of a slot, in key order. */
    void entries(int slot, List<SlotEntry> entries);

    /** Ends a slot; it may have had no entries. */
    void end(int slot, SlotSummary summary);
  }

  /** Streams the table with its WAL applied at least up to an offset. Blocks while there is progress; makes one attempt. */
  void load(Table table, long walOffset, Sink sink) throws StorageException;
}
