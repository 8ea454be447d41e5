package io.pika.node.store.slot;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memtable.Memtable;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a live slot for a dry run that holds no lock. It locks the slot for each read and waits for misses without the lock, so the run
 * never restarts. Other commands run in between: the result is only a prediction. All that it reads below the write buffer stays with the
 * fetcher.
 */
public final class DryRunReader implements KeyReader {
  private final StripedLocks locks;
  private final SlotState slot;
  private final Fetcher fetcher;
  private final KeyReader stored;
  private final WorkMeter meter = WorkMeter.unbounded();

  public DryRunReader(StripedLocks locks, RemoteReader engine, SlotState slot, Fetcher fetcher) {
    this.locks = locks;
    this.slot = slot;
    this.fetcher = fetcher;
    this.stored = new NonBlockingReader(engine, slot, fetcher);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // DELETED is a sentinel array.
  public byte @Nullable [] get(byte[] key) {
    return locked(() -> {
      byte[] buffered = slot.find(Layout.relative(key));
      if (buffered == null) {
        return Optional.ofNullable(stored.get(key));
      }
      return buffered == Memtable.DELETED ? Optional.<byte[]>empty() : Optional.of(buffered);
    }).orElse(null);
  }

  @Override
  public EngineIterator iterate(byte[] prefix, byte[] from, byte[] to) {
    return iterate(prefix, from, to, Integer.MAX_VALUE);
  }

  @Override
  public EngineIterator iterate(byte[] prefix, byte[] from, byte[] to, int maxValueBytes) {
    return new Rows(new Fetcher.Source(slot, maxValueBytes), Span.up(from, to));
  }

  private <T> T locked(Supplier<T> read) {
    while (true) {
      try {
        locks.lock(locks.stripe(slot.table(), slot.slot()));
        try {
          return read.get();
        } finally {
          locks.unlock(slot);
        }
      } catch (CacheMissException miss) {
        fetcher.fetch();
      }
    }
  }

  private final class Rows extends SpanIterator {
    private static final int MAX_PAGE_ROWS = 1024;

    private final Queue<Map.Entry<byte[], byte[]>> page = new ArrayDeque<>();
    private final Fetcher.Source source;
    private Span rest;
    private int pageRows;

    Rows(Fetcher.Source source, Span bounds) {
      super(bounds);
      this.source = source;
      this.rest = bounds;
    }

    @Override
    void start(Span span) {
      page.clear();
      rest = span;
      pageRows = 1;
    }

    @Override
    Map.@Nullable Entry<byte[], byte[]> read() {
      if (page.isEmpty() && !rest.isEmpty()) {
        rest = locked(this::readPage);
        pageRows = Math.min(2 * pageRows, MAX_PAGE_ROWS);
      }
      return page.poll();
    }

    /** Returns what follows the page. */
    private Span readPage() {
      page.clear();
      Span left = rest;
      EngineIterator fetchedOnly = new FetchedIterator(fetcher, source, left, () -> {
        throw new CacheMissException();
      });
      try (SlotCursor cursor = new SlotCursor(meter, slot, left.from(), left.to(), fetchedOnly)) {
        if (left.ascends()) {
          cursor.seek(left.from());
        }
        while (page.size() < pageRows && (left.ascends() ? cursor.next() : cursor.previous(left.to()))) {
          page.add(Map.entry(cursor.key(), cursor.value()));
          left = left.ascends()
              ? Span.up(Layout.after(cursor.key()), left.to())
              : Span.down(left.from(), cursor.key());
        }
      }
      return left;
    }

    @Override
    public void close() {
      page.clear();
    }
  }
}
