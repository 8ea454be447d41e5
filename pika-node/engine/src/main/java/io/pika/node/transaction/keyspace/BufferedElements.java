package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.ElementSnapshot;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeyRange.Order;
import io.pika.node.store.api.SlotEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A collection as a transaction sees it: its buffered writes over the stored elements, if there are any. */
final class BufferedElements implements Elements {
  private final long id;
  private final Journal journal;
  private final ElementCache.@Nullable Stored stored;
  private final NavigableMap<byte[], byte[]> written = new TreeMap<>(NameRange::compare);
  /** Hides stored elements, not written ones. */
  private final NameRanges deleted = new NameRanges();
  /** A new collection has no slot until a key refers to it. */
  private int slot = Journal.NO_SLOT;
  /** Serves repeated random draws until the next change. */
  private @Nullable Candidates candidates;

  /** The names of a range that can be drawn without a call, and the approximate number of the others. */
  private record Candidates(NameRange range, List<byte[]> names, long remote) {}

  BufferedElements(long id, Journal journal, ElementCache.@Nullable Stored stored) {
    this.id = id;
    this.journal = journal;
    this.stored = stored;
  }

  void assignTo(int keySlot) {
    if (slot != Journal.NO_SLOT && slot != keySlot) {
      throw new IllegalStateException("a collection cannot change its slot");
    }
    slot = keySlot;
  }

  /** Null for a new collection. */
  @Nullable
  CollectionRef ref() {
    return stored == null ? null : stored.ref();
  }

  @Override
  public byte @Nullable [] get(byte[] name) {
    byte[] value = written.get(name);
    return value != null || stored == null || deleted.containing(name) != null ? value : stored.get(name);
  }

  @Override
  public void put(byte[] name, byte[] value) {
    store(new Write.PutElement(id, name, value), name, value);
  }

  @Override
  public void add(byte[] name, byte[] value) {
    store(new Write.AddElement(id, name, value), name, value);
  }

  private void store(Write write, byte[] name, byte[] value) {
    byte[] before = written.put(name, value);
    candidates = null;
    journal.add(() -> slot, write, () -> {
      written.compute(name, (_, _) -> before);
      candidates = null;
    });
  }

  @Override
  public void delete(byte[] name) {
    remove(new Write.DeleteElement(id, name), NameRange.only(name));
  }

  @Override
  public void deleteRange(byte[] from, byte @Nullable [] to) {
    NameRange range = NameRange.of(from, to);
    if (!range.isEmpty()) {
      remove(new Write.DeleteElements(id, range), range);
    }
  }

  private void remove(Write write, NameRange range) {
    SortedMap<byte[], byte[]> inRange = written.subMap(range.from(), range.to());
    SortedMap<byte[], byte[]> before = inRange.isEmpty()
        ? Collections.emptySortedMap()
        : new TreeMap<>(inRange);
    inRange.clear();
    Runnable undelete = deleted.add(range);
    candidates = null;
    journal.add(() -> slot, write, () -> {
      undelete.run();
      written.putAll(before);
      candidates = null;
    });
  }

  @Override
  public ElementWalk walk(byte[] from, byte @Nullable [] to) {
    return new Walk(NameRange.of(from, to), Order.UP);
  }

  @Override
  public ElementWalk walkBack(byte[] from, byte @Nullable [] to) {
    return new Walk(NameRange.of(from, to), Order.DOWN);
  }

  @Override
  public byte @Nullable [] random(byte[] from, byte @Nullable [] to, RandomGenerator random) {
    NameRange range = NameRange.of(from, to);
    if (range.isEmpty()) {
      return null;
    }
    Candidates pool = candidates(range);
    long drawn = random.nextLong(Math.max(1, pool.names.size() + pool.remote));
    if (drawn < pool.names.size()) {
      return pool.names.get((int) drawn);
    }
    byte[] name = stored == null ? null : stored.random(range, random);
    // The transaction may have deleted that element.
    byte[] live = name == null ? null : firstName(NameRange.of(name, to));
    return live == null ? firstName(range) : live;
  }

  private Candidates candidates(NameRange range) {
    long remote = stored == null || stored.isCached(range) ? 0 : Math.max(1, stored.size());
    if (candidates != null && candidates.remote <= remote
        && NameRange.compare(candidates.range.from(), range.from()) == 0
        && NameRange.compare(candidates.range.to(), range.to()) == 0) {
      return candidates;
    }
    List<byte[]> names = new ArrayList<>();
    if (remote > 0) {
      names.addAll(written.subMap(range.from(), range.to()).keySet());
    } else {
      try (ElementWalk walk = new Walk(range, Order.UP)) {
        while (walk.next()) {
          names.add(walk.name());
        }
      }
    }
    candidates = new Candidates(range, names, remote);
    return candidates;
  }

  private byte @Nullable [] firstName(NameRange range) {
    try (ElementWalk walk = new Walk(range, Order.UP)) {
      return walk.next() ? walk.name() : null;
    }
  }

  /** The replies of a transaction are not streamed. */
  @Override
  public @Nullable ElementSnapshot snapshot(byte[] from, byte @Nullable [] to) {
    return null;
  }

  private final class Walk implements ElementWalk {
    private final Order order;
    private final ElementCache.Stored.@Nullable Cursor cursor = stored == null ? null : stored.cursor();
    private NameRange rest;
    private @Nullable SlotEntry current;

    Walk(NameRange range, Order order) {
      this.rest = range;
      this.order = order;
    }

    @Override
    public boolean next() {
      SlotEntry buffered = rest.first(written, order);
      SlotEntry earlier = firstStored(buffered == null ? rest : rest.before(buffered.key(), order));
      current = earlier == null ? buffered : earlier;
      if (current == null) {
        return false;
      }
      rest = rest.after(NameRange.only(current.key()), order);
      return true;
    }

    /** Reads beyond the gap, so that one page serves the gaps between many written names. */
    private @Nullable SlotEntry firstStored(NameRange gap) {
      NameRange passed = deleted.atStartOf(rest, order);
      while (cursor != null && !(passed == null ? gap : gap.after(passed, order)).isEmpty()) {
        SlotEntry row = cursor.first(passed == null ? rest : rest.after(passed, order), order);
        if (row == null || !gap.contains(row.key())) {
          return null;
        }
        passed = deleted.containing(row.key());
        if (passed == null) {
          return row;
        }
      }
      return null;
    }

    @Override
    public byte[] name() {
      return Objects.requireNonNull(current).key();
    }

    @Override
    public byte[] value() {
      return Objects.requireNonNull(current).value();
    }

    @Override
    public void close() {
      if (cursor != null) {
        cursor.close();
      }
    }
  }
}
