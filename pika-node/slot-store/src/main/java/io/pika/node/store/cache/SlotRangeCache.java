package io.pika.node.store.cache;

import io.pika.node.store.api.Elements;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.KeyWords;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.memtable.MemtableCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Neighbouring keys of one slot as RocksDB has them, kept for those who read them in order: a seek there costs more than all
 * that is done with what it finds. Under the slot's lock.
 *
 * <p>Why a range is what RocksDB has, for every key of which no layer of the slot says anything:
 * <ol>
 * <li>It is read while no layer is being flushed. RocksDB then has nothing of the slot that changes.
 * <li>A layer that is flushed changes ranges in RocksDB. Until the slot lets go of it, it is looked at first, and then it is
 * merged into the ranges that it touches.
 * <li>What else is written to RocksDB of a slot comes with a new {@code SlotState}.
 * </ol>
 */
public final class SlotRangeCache {
  /** Neighbours that are read along with a key. Before it they are fewer: most read upwards. */
  private static final int READ_BEFORE = 32;
  private static final int READ_FROM = 96;
  private static final int MOST_BYTES = 16 << 10;
  private static final int MOST_ENTRY_BYTES = 1 << 10;
  /** Of whole values in one direction. RocksDB reads each one that is passed, however little of it is kept. */
  private static final int MOST_PASSED_BYTES = 256 << 10;
  /** With what has come later. */
  private static final int MOST_GROWN_BYTES = 32 << 10;
  /**
   * Neighbours are worth reading if somebody asks for them. What that takes comes from a credit, to which each use gives what it has saved, all in
   * about the time in which RocksDB finds a key. What one slot has too much others borrow. Without any, one try in so many goes on
   * finding out.
   */
  private static final int MOST_CREDIT = 512;
  private static final int LOT = MOST_CREDIT / 4;
  private static final int FIND = 1;
  private static final int READ = 12;
  /** A load into a full cache also loses the hits of the range that it evicts. */
  private static final int EVICTING_READ = 64;
  /** Per range. Otherwise a few hot ranges, such as a rank index, would pay for endless loads that nobody uses. */
  private static final int MAX_EARNED = READ_FROM * FIND;
  private static final int SEEK = 4;
  private static final int TRY_EVERY = 32;
  private static final int TRY_EVERY_WHEN_FULL = 128;
  /** With so many ranges those are looked for that had to make room. */
  private static final int SWEEP_LEAST = 64;

  private final RangeCache cache;
  private final int table;
  private final SlotDecodedRows decoded;
  /** In order; they do not overlap. Some had to make room. */
  private final List<CachedRange> ranges = new ArrayList<>(0);
  private KeyWords froms = new KeyWords(new Froms(), 0);
  private int credit;
  private int refused;
  private int sweepAt = SWEEP_LEAST;

  private final class Froms implements KeyWords.Keys {
    @Override
    public byte[] key(int place) {
      return ranges.get(place).from();
    }

    @Override
    public int compare(int place, byte[] other) {
      return Layout.ORDER.compare(ranges.get(place).from(), other);
    }
  }

  public SlotRangeCache(RangeCache cache, int table) {
    this.table = table;
    this.cache = cache;
    this.decoded = new SlotDecodedRows(cache, table);
  }

  public SlotDecodedRows decoded() {
    return decoded;
  }

  /**
   * The part of a slot in which neighbours are read along.
   *
   * @param to exclusive
   * @param mostOfValue so many bytes of each value are enough
   */
  public record Region(byte[] from, byte[] to, int mostOfValue) {
    /** Entries of keys, without the values of strings. */
    public static final Region HEADS = new Region(Layout.META_FROM, Layout.META_TO, Layout.HEAD_BYTES);

    public static Region elements(long collection) {
      return new Region(Layout.element(collection, Elements.FROM_START), Layout.elementsTo(collection),
          Integer.MAX_VALUE);
    }
  }

  /** The range with a key, whether the key is there or not; null: none is known. */
  public CachedRange.@Nullable Reader with(byte[] key) {
    return with(key, SEEK);
  }

  private CachedRange.@Nullable Reader with(byte[] key, int saved) {
    CachedRange found = find(key);
    return found == null ? null : use(found, saved);
  }

  /** Whether there is a range with a key, for who does not use it yet. */
  public boolean knows(byte[] key) {
    return find(key) != null;
  }

  private @Nullable CachedRange find(byte[] key) {
    CachedRange found = keptAt(froms.floor(key));
    return found != null && Layout.ORDER.compare(key, found.to()) < 0 ? found : null;
  }

  /** The same for one key that is looked for, and not for what follows it. */
  public CachedRange.@Nullable Reader forLookup(byte[] key) {
    return with(key, FIND);
  }

  /** The range with what lies right before a key. */
  public CachedRange.@Nullable Reader before(byte[] key) {
    CachedRange found = keptAt(lower(key));
    return found != null && Layout.ORDER.compare(key, found.to()) <= 0 ? use(found, SEEK) : null;
  }

  /** The place of the last range that begins before a key; -1: there is none. */
  private int lower(byte[] key) {
    int place = froms.floor(key);
    return place >= 0 && Arrays.equals(ranges.get(place).from(), key) ? place - 1 : place;
  }

  private CachedRange.@Nullable Reader use(CachedRange range, int saved) {
    credit += range.earn(saved, MAX_EARNED);
    if (credit > MOST_CREDIT) {
      credit -= LOT;
      cache.saved(LOT);
    }
    return range.read();
  }

  /** Null: there is none, or it had to make room. */
  private @Nullable CachedRange keptAt(int place) {
    CachedRange range = place < 0 || place == ranges.size() ? null : ranges.get(place);
    return range == null || range.isEvicted() ? null : range;
  }

  /** Reads what lies around a key, and keeps it if it is not too large. False: it is not worth it. Never call it during a flush of the slot. */
  public boolean read(byte[] key, Region region, byte[] prefix, KeyReader engine) {
    boolean isFull = cache.isFull();
    int cost = isFull ? EVICTING_READ : READ;
    if (credit < cost) {
      credit += cache.borrow(LOT);
    }
    if (credit < cost && ++refused % (isFull ? TRY_EVERY_WHEN_FULL : TRY_EVERY) != 0) {
      return false;
    }
    credit = Math.max(0, credit - cost);
    cache.countRead();
    int place = makeRoomAt(key);
    byte[] low = place == 0 ? region.from : later(ranges.get(place - 1).to(), region.from);
    byte[] high = place == ranges.size() ? region.to : earlier(ranges.get(place).from(), region.to);
    CachedRange range;
    try (EngineIterator rocks = engine.iterate(prefix, low, high)) {
      range = readAround(key, new Region(low, high, region.mostOfValue), rocks);
    }
    // Its bounds stay when it has to make room.
    boolean hasShortBounds = range.from().length + range.to().length <= 2 * MOST_ENTRY_BYTES;
    if (hasShortBounds && Layout.ORDER.compare(range.from(), range.to()) < 0) {
      ranges.add(place, range);
      froms.added(place);
      cache.add(table, range);
    }
    return true;
  }

  /** Where the next range goes; its neighbours there have not had to make room. */
  private int makeRoomAt(byte[] key) {
    if (ranges.size() >= sweepAt) {
      forgetIf(CachedRange::isEvicted);
      sweepAt = Math.max(SWEEP_LEAST, 2 * ranges.size());
    }
    int place = lower(key) + 1;
    while (place < ranges.size() && keptAt(place) == null) {
      remove(place);
    }
    while (place > 0 && keptAt(place - 1) == null) {
      place--;
      remove(place);
    }
    return place;
  }

  private void remove(int place) {
    ranges.remove(place);
    froms.removed(place);
  }

  private void forgetIf(Predicate<CachedRange> gone) {
    if (ranges.removeIf(gone)) {
      froms = new KeyWords(new Froms(), ranges.size());
    }
  }

  private static CachedRange readAround(byte[] key, Region region, EngineIterator rocks) {
    byte[] from = firstOfNeighbours(key, region.from, rocks);
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    int bytes = 0;
    long passed = 0;
    int after = 0;
    for (rocks.seek(from); rocks.valid(); rocks.next()) {
      byte[] next = rocks.key();
      if (Layout.ORDER.compare(next, region.to) >= 0) {
        break;
      }
      int length = rocks.valueLength();
      boolean isBefore = Layout.ORDER.compare(next, key) < 0;
      boolean isLarge = (long) next.length + Math.min(length, region.mostOfValue) > MOST_ENTRY_BYTES;
      if (isLarge && isBefore) {
        from = Layout.after(next);
        keys.clear();
        values.clear();
        continue;
      }
      if (isLarge || after == READ_FROM || passed > MOST_PASSED_BYTES || bytes > MOST_BYTES && !isBefore) {
        return new CachedRange(from, next, keys, values);
      }
      byte[] value = length == 0 ? Layout.NO_VALUE : rocks.value(region.mostOfValue);
      passed += isBefore ? 0 : length;
      keys.add(next);
      values.add(value);
      bytes += next.length + value.length;
      after += isBefore ? 0 : 1;
    }
    return new CachedRange(from, region.to, keys, values);
  }

  /** Where to begin to read so that some lie before the key. */
  private static byte[] firstOfNeighbours(byte[] key, byte[] low, EngineIterator rocks) {
    if (Layout.ORDER.compare(low, key) >= 0) {
      return low;
    }
    byte[] first = key;
    rocks.seekBefore(key);
    long passed = 0;
    for (int i = 0; i < READ_BEFORE; i++) {
      byte[] before = rocks.valid() ? rocks.key() : low;
      if (Layout.ORDER.compare(before, low) <= 0) {
        return low;
      }
      passed += before.length + rocks.valueLength();
      if (passed > MOST_PASSED_BYTES) {
        break;
      }
      first = before;
      rocks.previous();
    }
    return first;
  }

  /** RocksDB has this layer now: ranges that it touches are made anew, and those in which it deletes ranges are forgotten. */
  public void flushed(Memtable layer) {
    if (ranges.isEmpty()) {
      return;
    }
    layer.ranges().forEach((from, to) -> {
      for (int place = Math.max(0, froms.floor(from)); place < ranges.size(); place++) {
        CachedRange range = ranges.get(place);
        if (Layout.ORDER.compare(range.from(), to) >= 0) {
          return;
        }
        if (Layout.ORDER.compare(range.to(), from) > 0) {
          cache.remove(range);
        }
      }
    });
    MemtableCursor walk = new MemtableCursor(layer, Layout.DATA_FROM, Layout.DATA_TO);
    byte[] changed = walk.ceiling(Layout.DATA_FROM);
    while (changed != null) {
      int place = froms.floor(changed);
      CachedRange range = place < 0 ? null : ranges.get(place);
      if (range != null && Layout.ORDER.compare(changed, range.to()) < 0) {
        replace(place, range, range.with(layer, mostOfValue(range), MOST_GROWN_BYTES));
        changed = walk.ceiling(range.to());
      } else {
        changed = place + 1 < ranges.size() ? walk.ceiling(ranges.get(place + 1).from()) : null;
      }
    }
  }

  private void replace(int place, CachedRange before, @Nullable CachedRange after) {
    if (after == before) {
      return;
    }
    cache.remove(before);
    if (after != null) {
      ranges.set(place, after);
      cache.add(table, after);
    }
  }

  private static int mostOfValue(CachedRange range) {
    return range.from()[0] == Layout.META ? Region.HEADS.mostOfValue : Integer.MAX_VALUE;
  }

  private static byte[] later(byte[] one, byte[] other) {
    return Layout.ORDER.compare(one, other) >= 0 ? one : other;
  }

  private static byte[] earlier(byte[] one, byte[] other) {
    return Layout.ORDER.compare(one, other) <= 0 ? one : other;
  }
}
