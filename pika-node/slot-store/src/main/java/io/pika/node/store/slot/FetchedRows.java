package io.pika.node.store.slot;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.memtable.MemtableCursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys and ranges of one slot that were fetched for a waiting command. Keys are slot-relative.
 *
 * <p>Invariant: for every key that no memtable of the slot mentions, this equals the engine. A memtable hides its keys until its flush
 * ends, and is then applied here and to the fetches in flight. Writers therefore cannot starve the command.
 */
@SuppressWarnings("ReferenceEquality") // DELETED is a sentinel array.
final class FetchedRows {
  /** The heap that a row takes beside its key and value. */
  static final int ROW_BYTES = 80;
  /** A flush that changes more of a range in flight shortens that range. */
  private static final int MAX_PATCH_BYTES = 256 << 10;

  private final LongPredicate reserve;
  /** An absent key maps to {@link Memtable#DELETED}. */
  private final Map<Bytes, byte[]> points = new HashMap<>();
  /** Ranges [from, to) whose keys are all in {@link #rows}. They neither overlap nor touch. */
  private final NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Layout.ORDER);
  private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Layout.ORDER);
  private final List<Consumer<Memtable>> inFlight = new ArrayList<>();

  FetchedRows(LongPredicate reserve) {
    this.reserve = reserve;
  }

  static long bytes(byte[] key, byte @Nullable [] value) {
    return (long) ROW_BYTES + key.length + (value == null ? 0 : value.length);
  }

  /** Returns {@link Memtable#DELETED} for an absent key, and null if the key was not fetched. */
  synchronized byte @Nullable [] get(byte[] key) {
    return rangeEnd(key) == null ? points.get(Bytes.of(key)) : rows.getOrDefault(key, Memtable.DELETED);
  }

  /** Keeps a value that was read under the slot's lock, if there is room. */
  synchronized void keep(byte[] key, byte @Nullable [] value) {
    if (reserve.test(bytes(key, value))) {
      points.put(Bytes.of(key), value == null ? Memtable.DELETED : value);
    }
  }

  /** The end of the fetched range that contains the key; null if there is none. */
  synchronized byte @Nullable [] rangeEnd(byte[] key) {
    Map.Entry<byte[], byte[]> range = ranges.floorEntry(key);
    return range != null && Layout.ORDER.compare(key, range.getValue()) < 0 ? range.getValue() : null;
  }

  /** The start of the fetched range that contains the keys just before this one; null if there is none. */
  synchronized byte @Nullable [] rangeStart(byte[] key) {
    Map.Entry<byte[], byte[]> range = ranges.lowerEntry(key);
    return range != null && Layout.ORDER.compare(key, range.getValue()) <= 0 ? range.getKey() : null;
  }

  /** A view that is valid while the caller holds the slot's lock. */
  synchronized NavigableMap<byte[], byte[]> rows(byte[] from, byte[] to) {
    return rows.subMap(from, true, to, false);
  }

  /** Called under the slot's lock, when the engine has the memtable. */
  synchronized void flushed(Memtable flushed) {
    inFlight.forEach(fetch -> fetch.accept(flushed));
    flushed.ranges().forEach((from, to) -> rows.subMap(from, to).clear());
    long grown = 0;
    for (Map.Entry<Bytes, byte[]> point : points.entrySet()) {
      byte[] value = flushed.get(HashedKey.of(point.getKey().array()), Integer.MAX_VALUE);
      grown += value == null ? 0 : value.length - point.setValue(value).length;
    }
    for (Map.Entry<byte[], byte[]> range : ranges.entrySet()) {
      MemtableCursor changes = new MemtableCursor(flushed, range.getKey(), range.getValue());
      for (byte[] key = changes.ceiling(range.getKey()); key != null; key = changes.higher(key)) {
        grown += apply(key, Objects.requireNonNull(changes.value(key)));
      }
    }
    if (grown > 0 && !reserve.test(grown)) {
      clear();
    }
  }

  synchronized void clear() {
    points.clear();
    ranges.clear();
    rows.clear();
  }

  /** Returns the growth in bytes. */
  private long apply(byte[] key, byte[] value) {
    byte[] before = value == Memtable.DELETED ? rows.remove(key) : rows.put(key, value);
    return (value == Memtable.DELETED ? 0 : bytes(key, value)) - (before == null ? 0 : bytes(key, before));
  }

  /** Adds the values of the first keys, which a blocking read supplies. Returns their number. */
  int fetchKeys(List<byte[]> keys, Supplier<List<byte @Nullable []>> read) {
    Map<Integer, byte[]> changed = new HashMap<>();
    Consumer<Memtable> patch = flushed -> {
      for (int i = 0; i < keys.size(); i++) {
        byte[] value = flushed.get(HashedKey.of(keys.get(i)), Integer.MAX_VALUE);
        if (value != null) {
          changed.put(i, value);
        }
      }
    };
    return fetch(patch, read, values -> {
      for (int i = 0; i < values.size(); i++) {
        byte[] value = values.get(i);
        points.put(Bytes.of(keys.get(i)), changed.getOrDefault(i, value == null ? Memtable.DELETED : value));
      }
    }).size();
  }

  /** All rows of a span. */
  record Page(Span span, NavigableMap<byte[], byte[]> rows) {}

  /** Adds the first part of a span, which a blocking read supplies. */
  void fetchRange(Span span, Supplier<Page> read) {
    RangePatch patch = new RangePatch(span);
    fetch(patch::flushed, read, patch::install);
  }

  private <T> T fetch(Consumer<Memtable> patch, Supplier<T> read, Consumer<T> install) {
    synchronized (this) {
      inFlight.add(patch);
    }
    try {
      T result = read.get();
      synchronized (this) {
        install.accept(result);
      }
      return result;
    } finally {
      synchronized (this) {
        inFlight.remove(patch);
      }
    }
  }

  /** What flushes have changed in a span since its fetch began. */
  private final class RangePatch {
    private final NavigableMap<byte[], byte[]> changed = new TreeMap<>(Layout.ORDER);
    private final List<Map.Entry<byte[], byte[]>> deleted = new ArrayList<>();
    private Span span;

    RangePatch(Span span) {
      this.span = span;
    }

    void flushed(Memtable flushed) {
      flushed.ranges().forEach((from, to) -> {
        changed.subMap(from, to).clear();
        deleted.add(Map.entry(from, to));
      });
      MemtableCursor changes = new MemtableCursor(flushed, span.from(), span.to());
      byte[] key = span.ascends() ? changes.ceiling(span.from()) : changes.lower(span.to());
      for (long copied = 0; key != null; key = span.ascends() ? changes.higher(key) : changes.lower(key)) {
        byte[] value = Objects.requireNonNull(changes.value(key));
        changed.put(key, value);
        copied += bytes(key, value);
        if (copied > MAX_PATCH_BYTES) {
          span = span.through(key);
          return;
        }
      }
    }

    void install(Page page) {
      byte[] from = Span.max(span.from(), page.span.from());
      byte[] to = Span.min(span.to(), page.span.to());
      deleted.forEach(range -> page.rows.subMap(range.getKey(), range.getValue()).clear());
      rows.subMap(from, to).clear();
      rows.putAll(page.rows.subMap(from, to));
      changed.subMap(from, to).forEach(FetchedRows.this::apply);
      byte[] start = Objects.requireNonNullElse(rangeStart(from), from);
      byte[] end = Objects.requireNonNullElse(rangeEnd(to), to);
      ranges.subMap(start, end).clear();
      ranges.put(start, end);
    }
  }
}
