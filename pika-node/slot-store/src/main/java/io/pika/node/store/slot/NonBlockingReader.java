package io.pika.node.store.slot;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.cache.SlotRangeCache;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.engine.ReadBudget;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.format.EntryStub;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memtable.Memtable;
import org.jspecify.annotations.Nullable;

/**
 * Reads one slot of a remote engine under the slot's lock: from what was fetched for the command, from the engine's cache, or from a
 * storage server in this process that need not wait. Anything else throws {@link CacheMissException}.
 */
public final class NonBlockingReader implements KeyReader {
  private final RemoteReader engine;
  private final SlotState slot;
  private final ReadBudget budget;
  /** Null in a command's first attempt, which records nothing. */
  private final @Nullable Fetcher fetcher;

  public NonBlockingReader(RemoteReader engine, SlotState slot, @Nullable Fetcher fetcher) {
    this(engine, slot, fetcher, ReadBudget.NONE);
  }

  public NonBlockingReader(RemoteReader engine, SlotState slot, @Nullable Fetcher fetcher,
      ReadBudget budget) {
    this.budget = budget;
    this.engine = engine;
    this.slot = slot;
    this.fetcher = fetcher;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return get(key, Integer.MAX_VALUE);
  }

  /** An entry that may be cut, and then has exactly {@link Layout#HEAD_BYTES}. */
  public byte @Nullable [] getHead(byte[] key) {
    return get(key, Layout.HEAD_BYTES);
  }

  /** An entry or its {@link EntryStub}. A miss is not fetched. */
  byte @Nullable [] getCachedStub(byte[] key) {
    return engine.getCached(key, EntryStub.BYTES, budget);
  }

  @SuppressWarnings("ReferenceEquality") // DELETED is a sentinel array.
  private byte @Nullable [] get(byte[] key, int maxBytes) {
    if (fetcher == null) {
      return engine.getCached(key, maxBytes, budget);
    }
    byte[] relative = Layout.relative(key);
    Fetcher.Source source = new Fetcher.Source(slot, maxBytes);
    byte[] fetched = fetcher.find(source, relative);
    if (fetched != null) {
      return fetched == Memtable.DELETED ? null : fetched;
    }
    try {
      byte[] cached = engine.getCached(key, maxBytes, budget);
      fetcher.rows(source).keep(relative, cached);
      return cached;
    } catch (CacheMissException miss) {
      fetcher.missed(source, relative);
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
        ? engine.iterateCached(prefix, from, to, budget)
        : new FetchedIterator(fetcher, new Fetcher.Source(slot, maxValueBytes), Span.up(from, to),
            () -> engine.iterateCached(prefix, from, to, budget));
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
