package io.pika.node.store.slot;

import io.pika.node.store.cache.CachedRange;
import io.pika.node.store.cache.SlotRangeCache;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.format.Layout;
import org.jspecify.annotations.Nullable;

/**
 * A position among the keys that RocksDB has of one slot, slot-relative: in a {@link CachedRange} where one is known or worth
 * reading, else in RocksDB. Under the slot's lock.
 */
final class CachingIterator implements EngineIterator {
  /** A long walk is not to fill the cache with what it passes. */
  private static final int MOST_READ = 2;

  private final WorkMeter meter;
  private final SlotState slot;
  private final KeyReader engine;
  private final SlotCursor.Bounds bounds;
  private final SlotRangeCache.Region region;
  private int read;
  /** Where the position is; null: in RocksDB. */
  private CachedRange.@Nullable Reader range;
  private int place;
  /** Places of the range within the bounds. */
  private int first;
  private int end;
  private @Nullable EngineIterator rocks;

  CachingIterator(WorkMeter meter, SlotState slot, KeyReader engine, SlotCursor.Bounds bounds,
      SlotRangeCache.Region region) {
    this.meter = meter;
    this.slot = slot;
    this.engine = engine;
    this.bounds = bounds;
    this.region = region;
  }

  @Override
  public void seek(byte[] key) {
    byte[] at = key;
    do {
      CachedRange.Reader found = slot.ranges().with(at);
      if (found == null && readAround(at)) {
        found = slot.ranges().with(at);
      }
      enter(found);
      if (found == null) {
        rocks().seek(at);
        return;
      }
      place = Math.max(first, found.ceiling(at));
      at = found.range().to();
    } while (place == end && Layout.ORDER.compare(at, bounds.to()) < 0);
  }

  @Override
  public void seekBefore(byte[] key) {
    byte[] at = key;
    do {
      CachedRange.Reader found = slot.ranges().before(at);
      if (found == null && readAround(at)) {
        found = slot.ranges().before(at);
      }
      enter(found);
      if (found == null) {
        rocks().seekBefore(at);
        return;
      }
      place = Math.min(end, found.ceiling(at)) - 1;
      at = found.range().from();
    } while (place < first && Layout.ORDER.compare(at, bounds.from()) > 0);
  }

  private void enter(CachedRange.@Nullable Reader found) {
    range = found;
    if (found != null) {
      boolean beginsBefore = Layout.ORDER.compare(found.range().from(), bounds.from()) < 0;
      boolean endsBehind = Layout.ORDER.compare(found.range().to(), bounds.to()) > 0;
      first = beginsBefore ? found.ceiling(bounds.from()) : 0;
      end = endsBehind ? found.ceiling(bounds.to()) : found.range().size();
    }
  }

  private boolean readAround(byte[] key) {
    boolean done = read < MOST_READ && SlotLookup.cacheRange(slot, key, region, engine);
    read += done ? 1 : 0;
    return done;
  }

  private EngineIterator rocks() {
    EngineIterator known = rocks;
    if (known == null) {
      known = engine.iterate(slot.prefix(), bounds.from(), bounds.to(), region.mostOfValue());
      rocks = known;
    }
    return known;
  }

  @Override
  public void next() {
    CachedRange.Reader here = range;
    if (here == null) {
      rocks().next();
    } else if (++place == end && Layout.ORDER.compare(here.range().to(), bounds.to()) < 0) {
      seek(here.range().to());
    }
  }

  @Override
  public void previous() {
    CachedRange.Reader here = range;
    if (here == null) {
      rocks().previous();
    } else if (--place < first && Layout.ORDER.compare(here.range().from(), bounds.from()) > 0) {
      seekBefore(here.range().from());
    }
  }

  @Override
  public boolean valid() {
    return range == null ? rocks().valid() : first <= place && place < end;
  }

  @Override
  public byte[] key() {
    return range == null ? rocks().key() : range.key(place);
  }

  @Override
  public byte[] value() {
    if (range != null) {
      return range.value(place);
    }
    if (region.mostOfValue() == Integer.MAX_VALUE) {
      return rocks().value();
    }
    if (!(engine instanceof NonBlockingReader || engine instanceof DryRunReader)) {
      // RocksDB has read the whole value, however little of it is copied.
      meter.bytes(rocks().valueLength());
    }
    return rocks().value(region.mostOfValue());
  }

  @Override
  public void close() {
    if (rocks != null) {
      rocks.close();
    }
  }
}
