package io.pika.node.store.slot;

import io.pika.core.bytes.Bytes;
import io.pika.node.fairness.FairPermits;
import io.pika.node.storage.TableReads;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.LongValueException;
import io.pika.node.store.engine.LongValueMemory;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.format.EntryStub;
import io.pika.node.store.format.Layout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the cache misses of an attempt, and fetches them in parallel with no lock held. What it has fetched stays until it is closed,
 * so every attempt gets further, however small the caches are. Attempts and fetches alternate; they may use different threads.
 */
public final class Fetcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Fetcher.class);
  private static final int PARALLEL_CALLS = 16;
  private static final int KEYS_PER_CALL = 1024;
  private static final int BYTES_PER_CALL = 1 << 20;
  private static final int SMALL_VALUE_BYTES = TableReads.SMALL_READ_VALUE_BYTES
      - TableReads.SMALL_READ_BYTES;
  /** Above this size, only what the first command needs is fetched. */
  private static final long LARGE_BYTES = 8 << 20;
  private static final long MIN_RANGE_BYTES = 8 << 10;
  private static final int MAX_READ_AHEAD_DOUBLINGS = 5;
  /** A key and its elements take fewer fetches. A command that takes more probably loops over similar keys. */
  private static final int FETCHES_BEFORE_READ_AHEAD = 4;

  /** How much more a walk in pages gets at each miss, and up to what. */
  private static final int PAGED_GROWTH = 8;
  private static final long MAX_PAGED_BYTES = 32 << 20;

  private final RemoteReader engine;
  private final FetchLimits limits;
  private final LongValueMemory longValues;
  private final Map<Source, FetchedRows> sources = new HashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  /** The first call is the one that the attempt stopped at. The others are predictions, which may fail or be skipped. */
  private final List<Call> calls = new ArrayList<>();
  private final Map<SlotState, KeyBatch> keyBatches = new HashMap<>();
  private final Set<RangeStart> missedRanges = new HashSet<>();
  /** By the bound that it moves towards, the last miss of each walk of the current command. */
  private final Map<RangeStart, LastMiss> walks = new HashMap<>();
  private long deadlineNanos;
  private long stopAtBytes;
  private int fetches;
  private @Nullable StoreException failure;

  /** The rows of a slot, with values cut to a length. */
  record Source(SlotState slot, int maxValueBytes) {
    Source(SlotState slot) {
      this(slot, Integer.MAX_VALUE);
    }

    boolean isWhole() { return maxValueBytes == Integer.MAX_VALUE; }

    byte[] value(EngineIterator iterator) {
      if (maxValueBytes == EntryStub.BYTES) {
        return SlotCursor.stub(iterator);
      }
      return isWhole() ? iterator.value() : iterator.value(maxValueBytes);
    }
  }

  /** What one request may return. The first value has its own limit, because memory may have been reserved for it. */
  private record Size(int enoughBytes, int firstValueBytes, int valueBytes) {
    static final Size SMALL = new Size(TableReads.SMALL_READ_BYTES, SMALL_VALUE_BYTES, SMALL_VALUE_BYTES);
  }

  private interface Call {
    /** Throws a {@link LongValueException} if the first value is longer than allowed, and otherwise stops before such a value. */
    void run(Size size);

    /** Whether it can do with {@link Size#SMALL}. */
    default boolean mayBeSmall() {
      return true;
    }
  }

  private record LongRange(Call range) implements Call {
    @Override
    public void run(Size size) {
      range.run(size);
    }

    @Override
    public boolean mayBeSmall() {
      return false;
    }
  }

  /** Keys of one slot. It fetches only their heads unless one of them needs its value: a second request would cost more. */
  private final class KeyBatch implements Call {
    final Set<Bytes> keys = new LinkedHashSet<>();
    private Source source;
    private FetchedRows rows;

    KeyBatch(Source source) {
      this.source = source;
      rows = rows(source);
    }

    void add(Source wanted, byte[] key) {
      keys.add(Bytes.of(key));
      if (wanted.isWhole() && !source.isWhole()) {
        source = wanted;
        rows = rows(wanted);
      }
    }

    @Override
    public void run(Size size) {
      fetchKeys(source, rows, keys.stream().map(Bytes::array).toList(), size);
    }
  }

  private record RangeStart(Source source, Bytes key, KeyRange.Order order) {}

  private record LastMiss(Bytes start, long bytes) {}

  public Fetcher(RemoteReader engine, FetchLimits limits) {
    this(engine, limits, new LongValueMemory(null, 0));
  }

  public Fetcher(RemoteReader engine, FetchLimits limits, LongValueMemory longValues) {
    this.longValues = longValues;
    this.engine = engine;
    this.limits = limits;
    nextCommand();
  }

  /** Restarts the deadline and the read-ahead. */
  public void nextCommand() {
    deadlineNanos = System.nanoTime() + limits.timeout().toNanos();
    fetches = 0;
    walks.clear();
  }

  /** For the current command. */
  public int fetches() {
    return fetches;
  }

  public boolean hasMisses() {
    return !calls.isEmpty();
  }

  public boolean isLarge() { return bytes.get() > LARGE_BYTES || limits.usedBytes() > limits.maxBytes() / 2; }

  public void forgetMisses() {
    calls.clear();
    keyBatches.clear();
    missedRanges.clear();
  }

  /** The caller holds the slot's lock. */
  FetchedRows rows(Source source) {
    return sources.computeIfAbsent(source, _ -> {
      FetchedRows rows = new FetchedRows(this::reserve);
      source.slot.fetchedRows().add(rows);
      return rows;
    });
  }

  /** See {@link FetchedRows#get}. A whole value also serves for its head. */
  byte @Nullable [] find(Source source, byte[] key) {
    FetchedRows whole = source.isWhole() ? null : sources.get(new Source(source.slot));
    byte[] found = whole == null ? null : whole.get(key);
    return found != null ? found : rows(source).get(key);
  }

  /** Asks for a key's whole value, or for the head of its entry. */
  void missed(Source source, byte[] key) {
    throwIfFailed();
    boolean readsAhead = calls.isEmpty() && fetches >= FETCHES_BEFORE_READ_AHEAD && !isLarge();
    KeyBatch batch = keyBatches.get(source.slot);
    if (batch == null || batch.keys.size() == KEYS_PER_CALL) {
      batch = new KeyBatch(source);
      calls.add(batch);
      keyBatches.put(source.slot, batch);
    }
    batch.add(source, key);

    if (readsAhead) {
      missed(source, Span.up(key, new byte[]{(byte) (key[0] + 1)}), 0);
      missed(source, Span.down(new byte[]{key[0]}, key), 0);
    }
  }

  /** Asks for at least the first {@code minBytes} of a span. */
  void missed(Source source, Span span, long minBytes) {
    throwIfFailed();
    Bytes start = Bytes.of(span.ascends() ? span.from() : span.to());
    if (!span.isEmpty() && missedRanges.add(new RangeStart(source, start, span.order()))) {
      int doublings = isLarge() ? 0 : Math.min(fetches / 2, MAX_READ_AHEAD_DOUBLINGS);
      long enough = minBytes + (MIN_RANGE_BYTES << doublings);
      long wanted = calls.isEmpty() ? withPagedGrowth(source, span, start, enough) : enough;
      FetchedRows rows = rows(source);
      Call range = size -> rows.fetchRange(span, () -> readRange(source, span, enough, wanted, size));
      calls.add(wanted <= TableReads.SMALL_READ_BYTES ? range : new LongRange(range));
    }
  }

  /**
   * A command that reads a collection in pages, such as ZUNIONSTORE, seeks for each one, so its iterators ask for little however far it has
   * come. Without growth it would restart for every few pages, and do quadratic work.
   */
  private long withPagedGrowth(Source source, Span span, Bytes start, long enough) {
    RangeStart walk = new RangeStart(source, Bytes.of(span.ascends() ? span.to() : span.from()),
        span.order());
    LastMiss last = walks.get(walk);
    boolean isPaged = last != null && enough <= last.bytes
        && Integer.signum(Layout.ORDER.compare(start.array(), last.start.array()))
            * (span.ascends() ? 1 : -1) > 0;
    long wanted = last != null && isPaged
        ? Math.max(enough, Math.min(PAGED_GROWTH * last.bytes, MAX_PAGED_BYTES))
        : enough;
    walks.put(walk, new LastMiss(start, wanted));
    return wanted;
  }

  private void throwIfFailed() {
    if (failure != null) {
      throw failure;
    }
  }

  /** Blocks. After a failure, reads that would miss throw a {@link StoreException} of kind REMOTE. */
  public void fetch() {
    fetches++;
    stopAtBytes = bytes.get() + Math.max(LARGE_BYTES / 2, bytes.get() / 2);
    try {
      if (calls.size() == 1) {
        callFirst();
      } else {
        callInParallel();
      }
    } catch (StoreException e) {
      LOG.warn("A command's data cannot be fetched: {}", e.getMessage());
      failure = new StoreException(StoreException.Kind.REMOTE, String.valueOf(e.getMessage()), e);
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("A command's data cannot be fetched", e);
      failure = error("internal error, see the node's log");
    } finally {
      forgetMisses();
    }
  }

  private void callInParallel() {
    Queue<Call> predicted = new ConcurrentLinkedQueue<>(calls.subList(1, calls.size()));
    try (ExecutorService helpers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 1; i < Math.min(calls.size(), PARALLEL_CALLS); i++) {
        helpers.execute(() -> fetchPredicted(predicted));
      }
      callFirst();
    }
  }

  private void callFirst() {
    Call first = calls.getFirst();
    for (int valueBytes = 0;;) {
      try {
        if (valueBytes > 0 || !first.mayBeSmall()) {
          call(first, limits.calls(), fullSize(valueBytes));
        } else if (remainingNanos() > 0 && limits.calls().tryAcquire(longValues.account(), 1)) {
          runAndRelease(first, limits.calls(), fullSize(0));
        } else {
          call(first, limits.smallCalls(), Size.SMALL);
        }
        return;
      } catch (LongValueException longer) {
        valueBytes = longer.valueBytes();
        if (valueBytes > longValues.unreservedBytes()
            && !longValues.await(valueBytes, Duration.ofNanos(remainingNanos()))) {
          throw error("the tenant's other commands hold too much memory; try again");
        }
      }
    }
  }

  private Size fullSize(int firstValueBytes) {
    int unreserved = longValues.unreservedBytes();
    return new Size(BYTES_PER_CALL, Math.max(firstValueBytes, unreserved), unreserved);
  }

  private void fetchPredicted(Queue<Call> predicted) {
    try {
      for (Call next = predicted.poll(); next != null && hasRoom(); next = predicted.poll()) {
        call(next, limits.calls(), fullSize(0));
      }
    } catch (StoreException | LongValueException e) {
      LOG.debug("Read-ahead stops: {}", e.getMessage());
      predicted.clear();
    }
  }

  private boolean hasRoom() {
    return bytes.get() < stopAtBytes && limits.hasRoomForPredictions();
  }

  private void call(Call call, FairPermits<Integer> permits, Size size) {
    try {
      if (remainingNanos() <= 0 || !permits.acquire(longValues.account(), remainingNanos())) {
        throw error("the command's data did not arrive within " + limits.timeout().toSeconds() + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw error("the node is stopping");
    }
    runAndRelease(call, permits, size);
  }

  private void runAndRelease(Call call, FairPermits<Integer> permits, Size size) {
    try {
      call.run(size);
    } finally {
      permits.release(longValues.account(), 1);
    }
  }

  private long remainingNanos() {
    return deadlineNanos - System.nanoTime();
  }

  private void fetchKeys(Source source, FetchedRows rows, List<byte[]> keys, Size size) {
    int done = rows.fetchKeys(keys, () -> readKeys(source, keys, size.enoughBytes, size.firstValueBytes));
    try {
      while (done < keys.size() && hasRoom() && remainingNanos() > 0) {
        List<byte[]> rest = keys.subList(done, keys.size());
        done += rows.fetchKeys(rest, () -> readKeys(source, rest, size.enoughBytes, size.valueBytes));
      }
    } catch (LongValueException _) {
      // The next attempt stops at that key, and reserves its value.
    }
  }

  private List<byte @Nullable []> readKeys(Source source, List<byte[]> keys, int enoughBytes,
      int maxValueBytes) {
    List<byte[]> prefixed = keys.stream().map(key -> Layout.key(source.slot.prefix(), key)).toList();
    List<byte @Nullable []> values = source.isWhole()
        ? engine.fetch(prefixed, enoughBytes, maxValueBytes)
        : engine.fetchHeads(prefixed, enoughBytes);

    int kept = 0;
    while (kept < values.size() && (kept == 0 || limits.hasRoomForPredictions())
        && reserve(FetchedRows.bytes(keys.get(kept), values.get(kept)))) {
      kept++;
    }
    if (kept == 0) {
      throw outOfMemory();
    }
    return values.subList(0, kept);
  }

  private FetchedRows.Page readRange(Source source, Span span, long enoughBytes, long wantedBytes,
      Size size) {
    NavigableMap<byte[], byte[]> rows = new TreeMap<>(Layout.ORDER);
    long read = 0;
    try (EngineIterator iterator = engine.iterate(source.slot.prefix(), span.from(), span.to())) {
      for (span.seekFirst(iterator); iterator.valid(); span.step(iterator)) {
        byte[] key = iterator.key();
        int unreserved = rows.isEmpty() ? size.firstValueBytes : size.valueBytes;
        if (source.maxValueBytes > unreserved && iterator.valueLength() > unreserved) {
          if (rows.isEmpty()) {
            throw new LongValueException(iterator.valueLength());
          }
          return new FetchedRows.Page(span.through(span.ascends() ? rows.lastKey() : rows.firstKey()), rows);
        }
        byte[] value = source.value(iterator);
        if (!reserve(FetchedRows.bytes(key, value))) {
          throw outOfMemory();
        }
        rows.put(key, value);
        read += FetchedRows.bytes(key, value);
        if (read >= (limits.hasRoomForPredictions() ? wantedBytes : enoughBytes) || remainingNanos() <= 0) {
          return new FetchedRows.Page(span.through(key), rows);
        }
      }
    }
    return new FetchedRows.Page(span, rows);
  }

  private StoreException outOfMemory() {
    return error("commands need more than " + limits.maxBytes()
        + " bytes of uncached data at once; read less in one command, or try again");
  }

  private static StoreException error(String message) {
    return new StoreException(StoreException.Kind.REMOTE, message);
  }

  private boolean reserve(long more) {
    boolean reserved = limits.reserve(bytes.get(), more);
    if (reserved) {
      bytes.addAndGet(more);
    }
    return reserved;
  }

  @Override
  public void close() {
    sources.forEach((source, rows) -> {
      source.slot.fetchedRows().remove(rows);
      // A flush that has already found the rows must not reserve memory for them later.
      rows.clear();
    });
    sources.clear();
    limits.release(bytes.getAndSet(0));
    longValues.release();
  }
}
