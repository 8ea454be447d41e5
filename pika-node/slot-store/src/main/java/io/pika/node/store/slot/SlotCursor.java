package io.pika.node.store.slot;

import io.pika.node.store.cache.SlotRangeCache;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.EngineSnapshot;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.format.EntryStub;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.memtable.MemtableCursor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Walks over a range of one slot's keys as they are now: the memory tier over RocksDB. Keys are slot-relative.
 * Under the slot's lock from construction to close, unless it walks over a snapshot. Meanwhile keys that it has passed may be written and deleted, but
 * nothing ahead of it, and no range.
 */
public final class SlotCursor implements AutoCloseable {
  private static final int MANY_DELETED = 4096;
  private static final int BASE = 1;
  private static final int FLUSHING = 2;
  private static final int ACTIVE = 4;

  private final WorkMeter meter;
  private final SlotState slot;
  private final MemtableCursor active;
  private final MemtableCursor flushing;
  private final EngineIterator base;
  private byte @Nullable [] activeNext;
  private byte @Nullable [] flushingNext;
  private byte @Nullable [] baseNext;
  /** The last move was downwards: RocksDB's iterator is at the last key before its bound, or there is none. */
  private boolean descending;
  /** The sources whose next key is the one that {@link #nearest} returned, as a bit set. */
  private int sources;
  /** The last key that a downward move came to, and what the memtables have for it. */
  private byte @Nullable [] descendedTo;
  private byte @Nullable [] buffered;
  /** How many it has passed that the write tier says are deleted. */
  private int deleted;
  private boolean wantsStubs;
  private byte[] key = Layout.NO_VALUE;
  private byte[] value = Layout.NO_VALUE;

  public SlotCursor(WorkMeter meter, SlotState slot, KeyReader base, byte[] from, byte[] to) {
    this(meter, slot, from, to,
        slot.isStored() ? base.iterate(slot.prefix(), from, to) : EngineIterator.EMPTY);
  }

  /** Slot-relative keys. @param to exclusive */
  public record Bounds(byte[] from, byte[] to) {}

  /** Over elements of one collection. Most are small and young: RocksDB need not be asked, nor given an iterator to make. */
  public static SlotCursor ofElements(WorkMeter meter, SlotState slot, KeyReader base, long collection,
      Bounds bounds) {
    return new SlotCursor(meter, slot, bounds.from, bounds.to, slot.mayStore(collection)
        ? new CachingIterator(meter, slot, base, bounds, SlotRangeCache.Region.elements(collection))
        : EngineIterator.EMPTY);
  }

  /** Over keys. The values of strings are not all there. */
  public static SlotCursor ofHeads(WorkMeter meter, SlotState slot, KeyReader base) {
    Bounds all = new Bounds(Layout.META_FROM, Layout.META_TO);
    return new SlotCursor(meter, slot, all.from, all.to,
        slot.isStored()
            ? new CachingIterator(meter, slot, base, all, SlotRangeCache.Region.HEADS)
            : EngineIterator.EMPTY);
  }

  /** Over keys. A long value may be an {@link EntryStub}. */
  public static SlotCursor ofStubs(WorkMeter meter, SlotState slot, KeyReader base) {
    SlotCursor cursor = new SlotCursor(meter, slot, Layout.META_FROM, Layout.META_TO,
        slot.isStored()
            ? base.iterate(slot.prefix(), Layout.META_FROM, Layout.META_TO, EntryStub.BYTES)
            : EngineIterator.EMPTY);
    cursor.wantsStubs = true;
    return cursor;
  }

  public SlotCursor(WorkMeter meter, SlotState slot, EngineSnapshot snapshot, byte[] from, byte[] to) {
    this(meter, slot, from, to, slot.isStored() ? snapshot.iterate(from, to) : EngineIterator.EMPTY);
  }

  SlotCursor(WorkMeter meter, SlotState slot, byte[] from, byte[] to, EngineIterator base) {
    this.meter = meter;
    this.slot = slot;
    this.active = new MemtableCursor(slot.active(), from, to);
    this.flushing = new MemtableCursor(slot.flushing(), from, to);
    this.base = base;
  }

  /** Before the first key at or after this one. */
  public void seek(byte[] start) {
    descending = false;
    descendedTo = null;
    activeNext = active.ceiling(start);
    flushingNext = flushing.ceiling(start);
    base.seek(start);
    readBase();
  }

  /** To the next key; false: there is none. */
  public boolean next() {
    while (true) {
      byte[] least = nearest(-1);
      if (least == null) {
        return false;
      }
      meter.step(least);
      if (take(least)) {
        return true;
      }
      passedDeleted();
    }
  }

  /** They stand in the way of all who walk here, until they have gone to RocksDB and been compacted there. */
  private void passedDeleted() {
    if (++deleted == MANY_DELETED) {
      slot.requestFlush();
    }
  }

  /** The least (-1) or greatest (1) of the sources' next keys. */
  private byte @Nullable [] nearest(int sign) {
    sources = baseNext == null ? 0 : BASE;
    return nearer(nearer(baseNext, flushingNext, FLUSHING, sign), activeNext, ACTIVE, sign);
  }

  private byte @Nullable [] nearer(byte @Nullable [] best, byte @Nullable [] candidate, int source,
      int sign) {
    if (candidate == null) {
      return best;
    }
    int order = best == null ? 1 : sign * Arrays.compareUnsigned(candidate, best);
    if (order < 0) {
      return best;
    }
    sources = order == 0 ? sources | source : source;
    return candidate;
  }

  /** What the memtables have for the nearest key: a value, {@link Memtable#DELETED} or null. */
  private byte @Nullable [] buffered(byte[] nearest) {
    byte[] found = (sources & ACTIVE) != 0 ? active.value(nearest) : null;
    found = found == null ? active.covering(nearest) : found;
    found = found == null && (sources & FLUSHING) != 0 ? flushing.value(nearest) : found;
    return found == null ? flushing.covering(nearest) : found;
  }

  /** Moves all sources past the key; true if the newest of them has a value. */
  private boolean take(byte[] least) {
    byte[] found = buffered(least);
    if ((sources & ACTIVE) != 0) {
      activeNext = active.higher(least);
    }
    if ((sources & FLUSHING) != 0) {
      flushingNext = flushing.higher(least);
    }
    if ((sources & BASE) != 0) {
      found = found == null ? baseValue() : found;
      nextOfBase(least, found);
    }
    if (found == null || found == Memtable.DELETED) {
      return false;
    }
    key = least;
    value = found;
    meter.bytes(found.length);
    return true;
  }

  /** A deleted range of the tier is jumped over: there may be millions of keys below it. */
  private void nextOfBase(byte[] at, byte[] found) {
    byte[] end = found == Memtable.DELETED ? coveredTo(at) : null;
    if (end == null) {
      base.next();
    } else {
      base.seek(end);
    }
    readBase();
  }

  private byte @Nullable [] coveredTo(byte[] at) {
    byte[] end = slot.active() == null ? null : slot.active().coveredTo(at);
    return end == null && slot.flushing() != null ? slot.flushing().coveredTo(at) : end;
  }

  private byte[] baseValue() {
    return wantsStubs ? stub(base) : base.value();
  }

  /** The entry at an iterator, or an {@link EntryStub} if that is long. */
  static byte[] stub(EngineIterator at) {
    int length = at.valueLength();
    return length <= EntryStub.MAX_WHOLE_BYTES
        ? at.value()
        : EntryStub.of(at.value(Layout.HEAD_BYTES), length);
  }

  private void readBase() {
    baseNext = base.valid() ? base.key() : null;
  }

  /** To the last key before this one; false: there is none. Moves downwards: seek before next. */
  boolean previous(byte[] bound) {
    byte[] found = before(bound);
    if (found == null) {
      return false;
    }
    key = found;
    value = buffered == null ? baseValue() : buffered;
    meter.bytes(value.length);
    return true;
  }

  /** The last key before this one; null: there is none. Moves the cursor: seek before next. */
  byte @Nullable [] before(byte[] bound) {
    byte[] high = bound;
    while (true) {
      meter.step();
      byte[] greatest = greatestBefore(high);
      if (greatest == null) {
        return null;
      }
      buffered = buffered(greatest);
      if (buffered != Memtable.DELETED) {
        return greatest;
      }
      passedDeleted();
      byte[] coveredFrom = coveredFrom(greatest);
      high = coveredFrom == null ? greatest : coveredFrom;
    }
  }

  /** How far down nothing can be, because a layer's deleted range lies there; null: the key is in none. */
  private byte @Nullable [] coveredFrom(byte[] at) {
    byte[] rangeFrom = rangeFrom(slot.active(), at);
    rangeFrom = rangeFrom == null ? rangeFrom(slot.flushing(), at) : rangeFrom;
    if (rangeFrom == null) {
      return null;
    }
    byte[] newest = later(active.lower(at), flushing.lower(at));
    return newest != null && Layout.ORDER.compare(newest, rangeFrom) >= 0 ? Layout.after(newest) : rangeFrom;
  }

  private static byte @Nullable [] rangeFrom(@Nullable Memtable layer, byte[] at) {
    return layer == null || layer.coveredTo(at) == null ? null : layer.ranges().floorKey(at);
  }

  private static byte @Nullable [] later(byte @Nullable [] one, byte @Nullable [] other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return Layout.ORDER.compare(one, other) >= 0 ? one : other;
  }

  /** A step down from where RocksDB's iterator is costs less than a seek. */
  private byte @Nullable [] greatestBefore(byte[] bound) {
    // After a single step, the sources that did not have its key are already at their next one.
    int moving = bound == descendedTo ? sources : BASE | FLUSHING | ACTIVE;
    if ((moving & BASE) != 0) {
      int order = baseNext == null ? -1 : Layout.ORDER.compare(baseNext, bound);
      if (!descending || order > 0) {
        base.seekBefore(bound);
      } else if (order == 0) {
        base.previous();
      }
      descending = true;
      readBase();
    }
    flushingNext = (moving & FLUSHING) != 0 ? flushing.lower(bound) : flushingNext;
    activeNext = (moving & ACTIVE) != 0 ? active.lower(bound) : activeNext;
    descendedTo = nearest(1);
    return descendedTo;
  }

  public byte[] key() {
    return key;
  }

  public byte[] value() {
    return value;
  }

  @Override
  public void close() {
    base.close();
  }
}
