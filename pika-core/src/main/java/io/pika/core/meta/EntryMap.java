package io.pika.core.meta;

import io.pika.core.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entries of the embedded store and what a transaction means for them. Not thread-safe; no I/O. */
final class EntryMap {
  /** A smaller value takes less heap than the reference to an off-heap one. */
  private static final int MIN_OFF_HEAP_BYTES = 32;

  private final TreeMap<Bytes, Stored> entries = new TreeMap<>();
  private final OffHeapValues offHeap = new OffHeapValues();
  private long restorableBytes;
  private long revision;

  /** If the value is outside the heap, the entry has an empty one. */
  private record Stored(Entry entry, @Nullable Supplier<Bytes> offHeapValue) {
    Entry load() {
      return offHeapValue == null ? entry : withValue(entry, offHeapValue.get());
    }
  }

  /** Restored values beyond so many bytes are kept outside the heap, so that a store that has outgrown the heap still opens. */
  EntryMap(long restorableBytes) {
    this.restorableBytes = restorableBytes;
  }

  private static Entry withValue(Entry entry, Bytes value) {
    return new Entry(entry.key(), value, entry.version(), entry.createRevision(), entry.modRevision(),
        entry.lease());
  }

  long revision() {
    return revision;
  }

  Stream<Entry> entries() {
    return entries.values().stream().map(Stored::load);
  }

  /** The entries as they are now, for any thread. Each value is loaded when it is consumed. */
  Stream<Entry> snapshot(KeyRange keys) {
    return List.copyOf(entries.subMap(keys.from(), keys.to()).values()).stream().map(Stored::load);
  }

  Optional<Entry> get(Bytes key) {
    return Optional.ofNullable(entries.get(key)).map(Stored::load);
  }

  RangeResult range(KeyRange keys, int limit) {
    List<Entry> found = new ArrayList<>();
    // A stream would first count the whole range.
    for (Stored stored : entries.subMap(keys.from(), keys.to()).values()) {
      if (limit > 0 && found.size() == limit) {
        return new RangeResult(revision, found, true);
      }
      found.add(stored.load());
    }
    return new RangeResult(revision, found, false);
  }

  boolean holds(Compare compare) {
    @Nullable Entry entry = get(compare.key()).orElse(null);
    return switch (compare) {
      case Compare.Absent absent -> entry == null;
      case Compare.Exists exists -> entry != null;
      case Compare.Version version -> (entry == null ? 0 : entry.version()) == version.version();
      case Compare.CreateRevision created ->
        (entry == null ? 0 : entry.createRevision()) == created.revision();
      case Compare.ModRevision modified -> (entry == null ? 0 : entry.modRevision()) == modified.revision();
      case Compare.Value value -> entry != null && entry.value().equals(value.value());
    };
  }

  /** The writes that would change something: deleting what is not there changes nothing. */
  List<Write> effective(List<Write> writes) {
    return writes.stream().filter(write -> write instanceof Write.Put || entries.containsKey(write.key()))
        .toList();
  }

  /** Carries out writes as one revision. */
  List<WatchEvent> apply(long newRevision, List<Write> writes) {
    revision = newRevision;
    List<WatchEvent> events = new ArrayList<>(writes.size());
    for (Write write : writes) {
      switch (write) {
        case Write.Put put -> {
          @Nullable Entry before = get(put.key()).orElse(null);
          Entry after = before == null
              ? new Entry(put.key(), put.value(), 1, newRevision, newRevision, put.lease())
              : new Entry(before.key(), put.value(), before.version() + 1, before.createRevision(),
                  newRevision, put.lease());
          entries.put(put.key(), new Stored(after, null));
          events.add(new WatchEvent.Written(after));
        }
        case Write.Delete delete -> {
          if (entries.remove(delete.key()) != null) {
            events.add(new WatchEvent.Deleted(delete.key(), newRevision));
          }
        }
      }
    }
    return events;
  }

  /** Puts back an entry of a snapshot. */
  void restore(Entry entry) {
    restorableBytes -= entry.value().size();
    entries.put(entry.key(), restorableBytes >= 0 || entry.value().size() < MIN_OFF_HEAP_BYTES
        ? new Stored(entry, null)
        : new Stored(withValue(entry, Bytes.EMPTY), offHeap.add(entry.value())));
  }

  /** Puts back a transaction of the journal. */
  void restore(long newRevision, List<Write> writes) {
    for (WatchEvent event : apply(newRevision, writes)) {
      if (event instanceof WatchEvent.Written written) {
        restore(written.entry());
      }
    }
  }

  void restoreRevision(long snapshotRevision) {
    revision = snapshotRevision;
  }
}
