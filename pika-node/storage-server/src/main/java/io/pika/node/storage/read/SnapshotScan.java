package io.pika.node.storage.read;

import static java.util.Objects.requireNonNull;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.image.ImageCursor;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Merges a range of the tail with the same range of the image. */
final class SnapshotScan implements AutoCloseable {
  private record Head(TailEntry entry, TailRun.Cursor rest) {}

  private final SlotSnapshot snapshot;
  private final KeyRange range;
  /** In scan order, and newest first for each key. */
  private final PriorityQueue<Head> tail;
  /** On a key that no range delete covers; null at the end. */
  private @Nullable ImageCursor image;

  SnapshotScan(SlotSnapshot snapshot, KeyRange range) {
    this.snapshot = snapshot;
    this.range = range;
    tail = new PriorityQueue<>(Comparator.comparing((Head head) -> head.entry().key(), range::compare)
        .thenComparingLong(head -> -head.entry().sequence()));
  }

  /** Returns whether it reached the end of the range. */
  boolean run(RowSink rows) throws StorageException {
    snapshot.scanTail(range).forEach(this::advance);
    openImage(range);
    advanceImage();
    while (image != null || !tail.isEmpty()) {
      int order = compareHeads();
      if (order <= 0) {
        takeFromTail(rows);
      } else {
        ImageCursor stored = requireNonNull(image);
        rows.add(stored.key(), stored.value(), stored.valueLength());
      }
      // Before the image moves, which could download a chunk that nobody reads.
      if (rows.isFull()) {
        return image == null && tail.isEmpty();
      }
      if (order >= 0) {
        advanceImage();
      }
    }
    return true;
  }

  /** Negative if the tail has the next key, and 0 if both have it. */
  private int compareHeads() {
    if (image == null) {
      return -1;
    }
    return tail.isEmpty() ? 1 : range.compare(tail.element().entry().key(), image.key());
  }

  private void takeFromTail(RowSink rows) throws StorageException {
    TailEntry newest = tail.element().entry();
    while (!tail.isEmpty() && tail.element().entry().key().equals(newest.key())) {
      advance(tail.remove().rest());
    }
    if (!newest.isDeleted() && newest.isNewerThan(snapshot.rangeDelete(newest.key()))) {
      snapshot.add(newest, rows);
    }
  }

  private void advance(TailRun.Cursor cursor) {
    for (TailEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
      snapshot.step();
      if (snapshot.isAfterImage(entry)) {
        tail.add(new Head(entry, cursor));
        return;
      }
    }
  }

  /** Seeks past deleted ranges, so that a scan after FLUSHALL does not read the old table. */
  private void advanceImage() throws StorageException {
    while (image != null && image.next()) {
      TailEntry deleted = snapshot.rangeDelete(image.key());
      if (deleted == null) {
        return;
      }
      snapshot.step();
      openImage(range.after(deleted));
    }
    close();
  }

  private void openImage(KeyRange rest) throws StorageException {
    close();
    TailEntry deleted = snapshot.rangeDelete(rest.from());
    KeyRange live = deleted == null ? rest : new KeyRange(deleted.value(), rest.to(), rest.direction());
    if (!live.isEmpty()) {
      image = snapshot.scanImage(live);
    }
  }

  @Override
  public void close() {
    if (image != null) {
      image.close();
      image = null;
    }
  }
}
