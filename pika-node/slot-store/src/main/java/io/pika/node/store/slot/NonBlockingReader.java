package io.pika.node.store.slot;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.cache.SlotRangeCache;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memtable.Memtable;
import org.jspecify.annotations.Nullable;

/**
 * Reads one slot of a remote engine under the slot's lock: from what was fetched for the command, or from the engine's cache. Anything
 * else throws {@link CacheMissException}.
 */
public final class NonBlockingReader implements KeyReader {
  private final RemoteReader engine;
  private final SlotState slot;
  /** Null in a command's first attempt, which records nothing. */
  private final @Nullable Fetcher fetcher;

  public NonBlockingReader(RemoteReader engine, SlotState slot, @Nullable Fetcher fetcher) {
    this.engine = engine;
    this.slot = slot;
    this.fetcher = fetcher;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // DELETED is a sentinel array.
  public byte @Nullable [] get(byte[] key) {
    if (fetcher == null) {
      return engine.getCached(key);
    }
    byte[] relative = Layout.relative(key);
    FetchedRows rows = fetcher.rows(new Fetcher.Source(slot));
    byte[] fetched = rows.get(relative);
    if (fetched != null) {
      return fetched == Memtable.DELETED ? null : fetched;
    }
    try {
      byte[] cached = engine.getCached(key);
      rows.keep(relative, cached);
      return cached;
    } catch (CacheMissException miss) {
      fetcher.missed(slot, relative);
      throw miss;
    }
  }

  @Override
  public EngineIterator iterate(byte[] prefix, byte[] from, byte[] to) {
    return iterate(prefix, from, to, Integer.MAX_VALUE);
  }

  @Override
  public EngineIterator iterate(byte[] prefix, byte[] from, byte[] to, int maxValueBytes) {
    return fetcher == null
        ? engine.iterateCached(prefix, from, to)
        : new FetchedIterator(fetcher, new Fetcher.Source(slot, maxValueBytes), Span.up(from, to),
            () -> engine.iterateCached(prefix, from, to));
  }

  /** Fills the range cache if the engine has the neighbours of the key cached. They are not worth a fetch. */
  boolean cacheRange(byte[] key, SlotRangeCache.Region region) {
    try {
      return slot.ranges().read(key, region, slot.prefix(), new NonBlockingReader(engine, slot, null));
    } catch (CacheMissException notCached) {
      return false;
    }
  }
}
