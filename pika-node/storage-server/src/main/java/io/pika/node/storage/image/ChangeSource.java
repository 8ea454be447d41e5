package io.pika.node.storage.image;

import static java.util.Objects.requireNonNull;

import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.EntryKind;
import io.pika.node.storage.entry.SlotKey;
import org.jspecify.annotations.Nullable;

/** Reduces sorted changes to the entries of a layer: the newest effect on each key, and the deleted gaps. Forward only. */
final class ChangeSource implements EntrySource {
  private final SortedChanges changes;
  private final int endSlot;
  private final RangeTombstones ranges = new RangeTombstones();
  private @Nullable Entry entry;

  /** The scan is of whole slots. Changes of later slots are left untouched. */
  ChangeSource(SortedChanges changes, Scan scan) {
    this.endSlot = scan.to().slot();
    this.changes = changes;
    next();
  }

  @Override
  public void skipTo(SlotKey target) {
    while (entry != null && entry.key().compareTo(target) < 0) {
      next();
    }
  }

  @Override
  public void next() {
    SlotKey rangeEnd = ranges.end();
    SlotKey key = changes.hasNext() && changes.peek().slot() < endSlot
        ? new SlotKey(changes.peek().slot(), changes.peek().key())
        : null;
    if (key == null || (rangeEnd != null && rangeEnd.compareTo(key) < 0)) {
      key = rangeEnd;
    }
    entry = key == null ? null : reduce(key);
  }

  private Entry reduce(SlotKey key) {
    boolean deletedBefore = ranges.end() != null;
    ranges.advance(key.slot(), key.key());
    Change newest = null;
    while (changes.hasNext() && changes.peek().compareKey(key.slot(), key.key()) == 0) {
      Change change = changes.next();
      if (change.type() == Change.Type.DELETE_RANGE) {
        ranges.add(change.value(), change.sequence());
      } else if (newest == null) {
        newest = change;
      }
    }
    long deletedAt = ranges.advance(key.slot(), key.key());
    if (newest != null && newest.type() == Change.Type.PUT && newest.sequence() > deletedAt) {
      return new Entry(key, EntryKind.PUT, newest.value(), deletedBefore, deletedAt > 0);
    }
    return new Entry(key, newest != null || deletedAt > 0 ? EntryKind.DELETE : EntryKind.NONE, Entry.NO_VALUE,
        deletedBefore, deletedAt > 0);
  }

  @Override
  public @Nullable SlotKey key() {
    return entry == null ? null : entry.key();
  }

  @Override
  public boolean deletedBehind() {
    return entry().deletedBefore();
  }

  @Override
  public boolean deletedAhead() {
    return entry().deletedAfter();
  }

  @Override
  public Entry entry() {
    return requireNonNull(entry);
  }

  @Override
  public void close() {
    // The changes belong to the caller, and the scan may go on over other layers.
  }
}
