package io.pika.node.reshard;

import io.pika.core.bytes.Bytes;
import io.pika.node.storage.TableReads.Row;
import io.pika.node.storage.format.ChangeRows;
import io.pika.node.store.api.Entry;
import io.pika.node.store.collection.DocumentIndexer;
import io.pika.node.store.transfer.StoredRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The names of what a part of the source's log has changed. The values are read afterwards, so a hot key is copied once. */
final class DirtyKeys {
  /** The heap of a name, beside its bytes. */
  private static final int NAME_BYTES = 96;
  /** Above this, a collection is copied whole, which bounds the memory for one record. */
  private static final long MAX_COLLECTION_BYTES = 16 << 20;

  /**
   * The changes of one key.
   *
   * @param kept its collections if they have stayed the same throughout, so that a patch is enough; otherwise null
   */
  record Key(StoredRows.@Nullable Collections kept, boolean deleted) {}

  /** Element names. The end is exclusive, or empty for none. */
  record Range(Bytes from, Bytes to) {
    boolean endsBefore(Bytes name) {
      return to.size() > 0 && to.compareTo(name) < 0;
    }
  }

  /** The changes of one collection. */
  static final class Rows {
    final SortedSet<Bytes> names = new TreeSet<>();
    private final Set<Range> ranges = new LinkedHashSet<>();
    private long bytes;

    boolean isOverflowed() { return bytes > MAX_COLLECTION_BYTES; }

    /** The deleted ranges, without overlaps. Each costs a read, and a trimmed stream or list has one per write. */
    List<Range> mergedRanges() {
      List<Range> merged = new ArrayList<>();
      for (Range range : ranges.stream().sorted(Comparator.comparing(Range::from)).toList()) {
        Range last = merged.isEmpty() ? null : merged.getLast();
        if (last == null || last.endsBefore(range.from)) {
          merged.add(range);
        } else if (range.to.size() == 0 || last.endsBefore(range.to)) {
          merged.set(merged.size() - 1, new Range(last.from, range.to));
        }
      }
      return merged;
    }
  }

  private record Collection(int slot, long id) {}

  private final SortedMap<Integer, SortedMap<Bytes, Key>> keys = new TreeMap<>();
  private final Map<Collection, Rows> rows = new HashMap<>();
  private long bytes;

  /** Returns false for a flush or a change of the index definitions, after which the copy starts again. */
  boolean add(int slot, Row change) {
    return switch (change.key()[0]) {
      case ChangeRows.ENTRY -> {
        addEntry(slot, Bytes.of(StoredRows.userKey(change.key())), change.value());
        yield true;
      }
      case ChangeRows.ELEMENTS -> addElements(slot, ChangeRows.ElementsRow.decode(change.key()));
      default -> false;
    };
  }

  private void addEntry(int slot, Bytes key, byte[] entry) {
    boolean deleted = entry.length == 0;
    // A patch can span requests, and an index cannot parse half of a document.
    StoredRows.Collections now = deleted || entry[0] == Entry.PAGED_JSON
        ? null
        : StoredRows.collections(entry);
    SortedMap<Bytes, Key> ofSlot = keys.computeIfAbsent(slot, _ -> new TreeMap<>());
    Key before = ofSlot.get(key);
    if (before == null) {
      bytes += NAME_BYTES + key.size();
      ofSlot.put(key, new Key(now, deleted));
    } else {
      ofSlot.put(key,
          new Key(now != null && now.equals(before.kept) ? now : null, deleted || before.deleted));
    }
  }

  private boolean addElements(int slot, ChangeRows.ElementsRow change) {
    long id = StoredRows.collectionOf(change.from());
    if (id == DocumentIndexer.CATALOG) {
      return false;
    }
    Rows changed = rows.computeIfAbsent(new Collection(slot, id), _ -> new Rows());
    if (changed.isOverflowed()) {
      return true;
    }
    Bytes from = Bytes.of(StoredRows.nameOf(change.from()));
    boolean endless = Arrays.equals(change.to(), StoredRows.elementsEnd(id));
    boolean isNew = change.to().length == 0
        ? changed.names.add(from)
        : changed.ranges
            .add(new Range(from, endless ? Bytes.EMPTY : Bytes.of(StoredRows.nameOf(change.to()))));
    long added = isNew ? NAME_BYTES + change.from().length + change.to().length : 0;
    changed.bytes += added;
    bytes += added;
    return true;
  }

  long bytes() {
    return bytes;
  }

  /** By source slot. */
  SortedMap<Integer, SortedMap<Bytes, Key>> keys() {
    return keys;
  }

  Rows rows(int slot, long collection) {
    return rows.getOrDefault(new Collection(slot, collection), new Rows());
  }

  /** Moves the keys that need no patch to a new instance. The rows of the others may continue in the same record. */
  DirtyKeys takeWholeKeys() {
    DirtyKeys taken = new DirtyKeys();
    keys.forEach((slot, ofSlot) -> ofSlot.entrySet().removeIf(each -> {
      if (each.getValue().kept != null) {
        return false;
      }
      taken.keys.computeIfAbsent(slot, _ -> new TreeMap<>()).put(each.getKey(), each.getValue());
      bytes -= NAME_BYTES + each.getKey().size();
      return true;
    }));
    return taken;
  }
}
