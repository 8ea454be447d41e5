package io.pika.node.reshard;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Limits;
import io.pika.node.storage.TableReads.Row;
import io.pika.node.store.transfer.StoredRows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A serverless table as of a WAL offset, read from the storage servers in bounded pages. */
record Snapshot(TableReads reads, long offset) {
  static final byte[] NO_BOUND = {};

  private static final int PAGE_ROWS = 8192;
  private static final int PAGE_BYTES = 1 << 20;
  private static final Limits PAGE = new Limits(PAGE_ROWS, PAGE_BYTES, Integer.MAX_VALUE);

  interface RowVisitor {
    void visit(byte[] name, byte[] value) throws StorageException;
  }

  interface LookupVisitor {
    /** Gets the position of the key in the list, and null for an absent row. */
    void visit(int index, byte @Nullable [] value) throws StorageException;
  }

  /** Includes the expired keys that are not deleted yet. */
  long keys() throws StorageException {
    return reads.attach(offset).values().stream().mapToLong(slot -> slot.keys()).sum();
  }

  /** Visits one page of a slot's keys with their entries. Returns the key at which to continue, or null after the last. */
  byte @Nullable [] entries(int slot, byte[] fromKey, RowVisitor visitor) throws StorageException {
    TableReads.Page page = scan(slot, StoredRows.entryKey(fromKey), StoredRows.entriesEnd());
    for (Row row : page.rows()) {
      visitor.visit(StoredRows.userKey(row.key()), row.value());
    }
    return page.complete() ? null : StoredRows.after(StoredRows.userKey(page.rows().getLast().key()));
  }

  /** Visits a collection's elements between two names, of which the second is exclusive or {@link #NO_BOUND}. */
  void elements(int slot, long collection, byte[] from, byte[] to, RowVisitor visitor)
      throws StorageException {
    byte[] end = to.length == 0 ? StoredRows.elementsEnd(collection) : StoredRows.elementKey(collection, to);
    for (byte[] next = StoredRows.elementKey(collection, from); next != null;) {
      TableReads.Page page = scan(slot, next, end);
      for (Row row : page.rows()) {
        visitor.visit(StoredRows.nameOf(row.key()), row.value());
      }
      next = page.complete() ? null : StoredRows.after(page.rows().getLast().key());
    }
  }

  private TableReads.Page scan(int slot, byte[] from, byte[] to) throws StorageException {
    return reads.scan(new At(slot, offset), new TableReads.Range(from, to, TableReads.Direction.FORWARD),
        PAGE);
  }

  /** Looks up rows by their stored keys, and visits up to this many bytes of each. */
  void lookUp(int slot, List<byte[]> keys, int maxValueBytes, LookupVisitor visitor) throws StorageException {
    Limits limits = new Limits(PAGE_ROWS, PAGE_BYTES, maxValueBytes);
    for (int next = 0; next < keys.size();) {
      for (Row row : reads.get(new At(slot, offset), keys.subList(next, keys.size()), limits)) {
        visitor.visit(next++, row == null ? null : row.value());
      }
    }
  }

  boolean has(int slot, byte[] key) throws StorageException {
    return reads.get(new At(slot, offset), List.of(key), new Limits(1, 1, 1)).getFirst() != null;
  }
}
