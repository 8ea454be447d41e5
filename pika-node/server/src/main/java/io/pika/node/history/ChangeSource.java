package io.pika.node.history;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Table;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.storage.client.ReadClient;
import io.pika.node.storage.format.ChangeRows;
import io.pika.node.store.transfer.LoggedEntry;
import io.pika.node.wal.WalException;
import io.pika.node.wal.client.WalClient;

/** The servers that have the log of a serverless table. Calls block up to a deadline. */
public record ChangeSource(WalClient wal, ReadClient storage) {
  private static final TableReads.Limits PAGE = new TableReads.Limits(1 << 15, 2 << 20,
      LoggedEntry.MAX_BYTES);

  /** Behind every write that was acknowledged before the call. It costs the WAL a commit. */
  long committedEnd(Table table) throws WalException {
    return wal.group(groupOf(table)).extent(table.id()).end();
  }

  /** A committed end, as soon as one is after the offset or a moment has passed. */
  long awaitEnd(Table table, long offset) throws WalException {
    try {
      return wal.tail(groupOf(table)).follow(table.id(), offset).end();
    } catch (WalException e) {
      if (e.kind() != WalException.Kind.TRIMMED) {
        throw e;
      }
      return committedEnd(table);
    }
  }

  ChangePage read(Table table, ChangeRows.Start start, long end) throws StorageException {
    return ChangePage.decode(storage.changes(table.id(), start, end, PAGE));
  }

  private static int groupOf(Table table) {
    return requireNonNull(table.serverless()).walGroup();
  }
}
