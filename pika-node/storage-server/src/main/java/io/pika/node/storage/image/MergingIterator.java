package io.pika.node.storage.image;

import static java.util.Objects.requireNonNull;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.EntryKind;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.tree.Bounds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits each key of several sources once. Where a source has a deleted gap, the older ones seek past it, so a range delete costs the
 * same however much it hides. One thread.
 */
final class MergingIterator implements AutoCloseable {
  /** Newest first. */
  private final List<? extends EntrySource> sources;
  private final Scan scan;
  /** The sources with an entry at the current key. */
  private final List<EntrySource> current = new ArrayList<>();
  private @Nullable SlotKey key;
  private boolean started;
  private boolean hasDeletedGap;

  MergingIterator(List<? extends EntrySource> sources, Scan scan) {
    this.sources = sources;
    this.scan = scan;
  }

  boolean next() throws StorageException {
    for (EntrySource source : current) {
      source.next();
    }
    current.clear();
    key = null;
    hasDeletedGap = false;
    SlotKey visibleFrom = started ? null : scan.start();
    started = true;
    for (EntrySource source : sources) {
      if (visibleFrom != null) {
        if (scan.endsBefore(visibleFrom)) {
          break;
        }
        source.skipTo(visibleFrom);
      }
      SlotKey head = source.key();
      if (head != null) {
        offer(source, head);
        if (source.deletedBehind()) {
          visibleFrom = head;
          hasDeletedGap = true;
        }
      }
    }
    if (key != null && scan.endsBefore(key)) {
      current.clear();
    }
    return !current.isEmpty();
  }

  private void offer(EntrySource source, SlotKey head) {
    int order = key == null ? -1 : scan.compare(head, key);
    if (order < 0) {
      current.clear();
      key = head;
    }
    if (order <= 0) {
      current.add(source);
    }
  }

  SlotKey key() {
    return requireNonNull(key);
  }

  /** Whether the gap that leads to the current key, or past the end of the scan, is deleted. */
  boolean hasDeletedGap() {
    return hasDeletedGap;
  }

  /** How many sources have the current key. */
  int versions() {
    return current.size();
  }

  /** The position of the newest of them. */
  int newestSource() {
    return sources.indexOf(current.getFirst());
  }

  /** The newest put or delete of the current key, or else the end of a range. Its gap flags are those of one source only. */
  Entry newest() throws StorageException {
    for (EntrySource source : current) {
      if (source.entry().kind() != EntryKind.NONE) {
        return source.entry();
      }
    }
    return current.getFirst().entry();
  }

  /** The entry that replaces those of all sources at the current key. The scan must be forward. */
  Entry merged() throws StorageException {
    Entry newest = newest();
    boolean insideGap = isInsideDeletedGap();
    boolean deletedAfter = insideGap;
    for (EntrySource source : current) {
      deletedAfter |= source.deletedAhead();
    }
    return new Entry(key(), newest.kind() == EntryKind.NONE && insideGap ? EntryKind.DELETE : newest.kind(),
        newest.value(), hasDeletedGap, deletedAfter);
  }

  private boolean isInsideDeletedGap() {
    return hasDeletedGap && sources.stream()
        .anyMatch(source -> source.key() != null && source.deletedBehind() && !current.contains(source));
  }

  /** Passes and returns the chunk that starts at the current key, if it is wanted and no other source touches it. */
  @Nullable
  IndexEntry takeChunk(Predicate<IndexEntry> wanted) throws StorageException {
    if (current.size() > 1 || !(current.getFirst() instanceof LayerSource owner)) {
      return null;
    }
    IndexEntry chunk = owner.chunkAhead();
    if (chunk == null || !wanted.test(chunk) || !isAloneThrough(chunk.last())) {
      return null;
    }
    current.clear();
    owner.skipChunk();
    return chunk;
  }

  /** Passes the entries from the current key to a whole key, if they are within the scan and no other source touches them. */
  boolean takeThrough(SlotKey last) throws StorageException {
    boolean alone = !scan.endsBefore(last) && isAloneThrough(last);
    if (alone) {
      current.removeFirst().skipTo(Bounds.successor(last));
    }
    return alone;
  }

  private boolean isAloneThrough(SlotKey last) {
    for (EntrySource source : sources) {
      SlotKey head = source.key();
      if (!source.equals(current.getFirst()) && head != null && !head.isAfter(last)) {
        return false;
      }
    }
    return !isInsideDeletedGap();
  }

  @Override
  public void close() {
    sources.forEach(EntrySource::close);
  }
}
