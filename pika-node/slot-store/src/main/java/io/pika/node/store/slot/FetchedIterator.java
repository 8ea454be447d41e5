package io.pika.node.store.slot;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.engine.EngineIterator;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over fetched rows as far as they reach, and then over the engine's cache. A miss asks for a multiple of what has been read
 * since the last seek, so a long walk takes a logarithmic number of attempts. Used under the slot's lock.
 */
final class FetchedIterator extends SpanIterator {
  private static final long FAST_GROWTH_BYTES = 2 << 20;

  private final Fetcher fetcher;
  private final Fetcher.Source source;
  private final Supplier<EngineIterator> openCache;
  private Iterator<Map.Entry<byte[], byte[]>> fetched = Collections.emptyIterator();
  /** What follows the fetched rows. */
  private Span rest;
  private @Nullable EngineIterator cache;
  private long fetchedBytes;
  private long cachedBytes;

  FetchedIterator(Fetcher fetcher, Fetcher.Source source, Span bounds, Supplier<EngineIterator> openCache) {
    super(bounds);
    this.fetcher = fetcher;
    this.source = source;
    this.openCache = openCache;
    this.rest = bounds;
  }

  @Override
  void start(Span span) {
    close();
    FetchedRows rows = fetcher.rows(source);
    if (span.ascends()) {
      byte[] end = Span.min(Objects.requireNonNullElse(rows.rangeEnd(span.from()), span.from()), span.to());
      fetched = rows.rows(span.from(), end).entrySet().iterator();
      rest = Span.up(end, span.to());
    } else {
      byte[] start = Span.max(Objects.requireNonNullElse(rows.rangeStart(span.to()), span.to()), span.from());
      fetched = rows.rows(start, span.to()).descendingMap().entrySet().iterator();
      rest = Span.down(span.from(), start);
    }
    fetchedBytes = 0;
    cachedBytes = 0;
  }

  @Override
  Map.@Nullable Entry<byte[], byte[]> read() {
    if (fetched.hasNext()) {
      Map.Entry<byte[], byte[]> row = fetched.next();
      fetchedBytes += FetchedRows.bytes(row.getKey(), row.getValue());
      return row;
    }
    try {
      return rest.isEmpty() ? null : readCache();
    } catch (CacheMissException miss) {
      long walked = fetchedBytes + cachedBytes;
      // The cached part is fetched too, because it may be evicted before the next attempt.
      fetcher.missed(source, rest,
          cachedBytes + Math.max(Math.min(3 * walked, FAST_GROWTH_BYTES), walked / 2));
      throw miss;
    }
  }

  private Map.@Nullable Entry<byte[], byte[]> readCache() {
    if (cache == null) {
      cache = openCache.get();
      rest.seekFirst(cache);
    } else {
      rest.step(cache);
    }
    if (!cache.valid()) {
      return null;
    }
    Map.Entry<byte[], byte[]> row = Map.entry(cache.key(), source.value(cache));
    cachedBytes += FetchedRows.bytes(row.getKey(), row.getValue());
    return row;
  }

  @Override
  public void close() {
    if (cache != null) {
      cache.close();
      cache = null;
    }
  }
}
