package io.pika.node.store.remote;

import io.pika.node.storage.TableReads;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.EngineSnapshot;
import io.pika.node.store.engine.LongValueException;
import io.pika.node.store.engine.ReadBudget;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** One version of a slot. Every blocking read goes through one, which pins its WAL offset until it is closed. */
final class RemoteSnapshot implements EngineSnapshot, PageSource {
  /** Longer values are never read ahead. */
  static final int MAX_SCANNED_VALUE_BYTES = 256 << 10;
  private static final int MAX_KEYS_PER_GET = 1024;
  /** Above this many pages, only one in so many keys of a batch gets its own. Every lookup that misses has to search them. */
  private static final int HOT_SET_PAGES = 8192;
  private static final int PAGE_SAMPLING = 32;
  /** The row cache takes values of up to about this size. */
  private static final int MAX_LOCAL_VALUE_BYTES = 16 << 10;
  /** A scan of keys counts each as this much, because the storage server still reads past the values. */
  private static final int BYTES_PER_SCANNED_KEY = 256;

  private final RemoteSlot slot;
  private final long version;
  private final TableReads.At at;
  /** The last scans of keys and of anything else. The cache refuses them after a flush, but the next iterator often needs them. */
  private volatile @Nullable Page lastKeys;
  private volatile @Nullable Page lastElements;
  /** Scans of keys leave out long strings until a reader asks for one. */
  private volatile boolean wantsStrings;

  RemoteSnapshot(RemoteSlot slot, long version, long offset) {
    this.slot = slot;
    this.version = version;
    this.at = new TableReads.At(slot.id, offset);
  }

  static StoreException inconsistent() {
    return new StoreException(StoreException.Kind.REMOTE,
        "the storage server lacks a key that exists at this WAL offset");
  }

  long offset() {
    return at.walOffset();
  }

  /** The values of the first keys, at least one. Makes at most one request for them. */
  List<byte @Nullable []> get(List<byte[]> keys, int enoughBytes) {
    return get(keys, enoughBytes, Integer.MAX_VALUE);
  }

  /** The same, up to the first longer value. If that is the first key's, it throws a {@link LongValueException}. */
  List<byte @Nullable []> get(List<byte[]> keys, int enoughBytes, int maxValueBytes) {
    List<byte @Nullable []> values = new ArrayList<>();
    List<Integer> missing = new ArrayList<>();
    long bytes = 0;
    for (byte[] key : keys) {
      Page page = slot.cache.covering(slot.id, key);
      int row = page == null ? -1 : page.search(key);
      byte[] value = null;
      if (page != null && page.version <= version && row >= 0 && page.valueLength(row) > maxValueBytes) {
        if (values.isEmpty()) {
          throw new LongValueException(page.valueLength(row));
        }
        break;
      }
      if (page == null || page.version > version || (row >= 0 && !page.hasValue(row, Integer.MAX_VALUE))) {
        missing.add(values.size());
      } else if (row >= 0) {
        page.touch();
        value = page.value(row, Integer.MAX_VALUE);
        bytes += value.length;
      }
      values.add(value);
      if (bytes >= enoughBytes || missing.size() == MAX_KEYS_PER_GET) {
        break;
      }
    }
    if (!missing.isEmpty()) {
      List<TableReads.@Nullable Row> fetched = fetch(missing.stream().map(keys::get).toList(),
          Math.max(1, enoughBytes), maxValueBytes);
      for (int i = 0; i < fetched.size(); i++) {
        TableReads.Row row = fetched.get(i);
        if (row != null && row.isTruncated()) {
          if (missing.get(i) == 0) {
            throw new LongValueException(row.valueLength());
          }
          return values.subList(0, missing.get(i));
        }
        values.set(missing.get(i), row == null ? null : row.value());
      }
      if (fetched.size() < missing.size()) {
        values.subList(missing.get(fetched.size()), values.size()).clear();
      }
    }
    return values;
  }

  /** The entries of the first keys, at least one, with the long ones cut to their heads. Makes one request. */
  List<byte @Nullable []> heads(List<byte[]> keys, int enoughBytes) {
    List<byte @Nullable []> heads = new ArrayList<>();
    fetch(keys.subList(0, Math.min(keys.size(), MAX_KEYS_PER_GET)), enoughBytes, Page.SHORT_VALUE_BYTES)
        .forEach(row -> heads.add(Page.valueOrHead(row)));
    return heads;
  }

  private List<TableReads.@Nullable Row> fetch(List<byte[]> keys, int enoughBytes, int maxValueBytes) {
    List<TableReads.@Nullable Row> rows = slot.storage.get(at, keys, enoughBytes, maxValueBytes);

    byte[] absent = null;
    int absentKeys = 0;
    for (int i = 0; i < rows.size(); i++) {
      TableReads.Row row = rows.get(i);
      byte[] key = keys.get(i);
      if (row == null) {
        absent = key;
        absentKeys += key[0] == Layout.META ? 1 : 0;
      } else if (isWorthAPage(row)) {
        cache(key, row);
      }
    }
    if (absent != null && !slot.storage.isLocal()) {
      learnGaps(absent, absentKeys);
    }
    return rows;
  }

  /** See {@link RemoteReader#fetchReady}. */
  List<byte @Nullable []> getReady(List<byte[]> keys, int enoughBytes, int maxValueBytes) {
    List<TableReads.@Nullable Row> rows = slot.storage.getReady(at, keys, enoughBytes,
        Math.max(maxValueBytes, Page.SHORT_VALUE_BYTES));
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    boolean hasRoom = slot.cache.pages() < HOT_SET_PAGES;
    List<byte[]> absent = new ArrayList<>(0);
    for (int i = 0; i < keys.size(); i++) {
      TableReads.Row row = i < rows.size() ? rows.get(i) : TableReads.Row.NOT_READY;
      if (row == null) {
        absent.add(keys.get(i));
        values.add(null);
        continue;
      }
      // The caller keeps whole values in the row cache. A sample of them is enough for the hot set.
      if (row.isReady() && (row.isTruncated()
          || (isWorthAPage(row) && (hasRoom || ThreadLocalRandom.current().nextInt(PAGE_SAMPLING) == 0)))) {
        cache(keys.get(i), row);
      }
      values.add(row.isReady() && !row.isTruncated() ? row.value() : RemoteReader.NOT_READY);
    }
    if (!absent.isEmpty()) {
      learnGapsLater(absent);
    }
    return values;
  }

  /** A probe may wait for the object store, so a table runs one at a time. The keys that are found absent meanwhile count for the next. */
  private void learnGapsLater(List<byte[]> absent) {
    slot.absentKeys.addAndGet((int) absent.stream().filter(key -> key[0] == Layout.META).count());
    if (!slot.gapProbes.tryAcquire()) {
      return;
    }
    Thread.ofVirtual().name("learn-gaps").start(() -> {
      try (RemoteSnapshot later = slot.snapshot()) {
        later.learnGaps(absent.getLast(), slot.absentKeys.getAndSet(0));
      } finally {
        slot.gapProbes.release();
      }
    });
  }

  private void cache(byte[] key, TableReads.Row row) {
    PageBuilder one = new PageBuilder(0);
    one.add(key, row.value(), row.valueLength());
    Page page = one.build(key, Layout.after(key), version);
    page.hot = true;
    slot.offer(page);
  }

  /** A server in this process answers the next lookup at once, and many small pages would slow all others. */
  private boolean isWorthAPage(TableReads.Row row) {
    return row.valueLength() > slot.cache.maxValueBytes()
        ? row.isTruncated()
        : !slot.storage.isLocal() || row.valueLength() > MAX_LOCAL_VALUE_BYTES;
  }

  /** Learns where the next key is, so that inserts in ascending order stop missing, and where the other keys are for the rest. */
  private void learnGaps(byte[] absent, int absentKeys) {
    try {
      if (slot.isGapProbeDue()) {
        scan(new TableReads.Range(absent, regionEnd(absent), TableReads.Direction.FORWARD),
            new TableReads.Limits(1, 1, Page.SHORT_VALUE_BYTES));
      }
      slot.keyLoader.foundAbsent(absentKeys, this);
    } catch (StoreException _) {
      // The lookup itself succeeded, and the error is counted.
    }
  }

  @Override
  public Page page(TableReads.Range rest) {
    Page last = isOfKeys(rest) ? lastKeys : lastElements;
    if (last != null && startsIn(rest, last)) {
      return last;
    }
    Page cached = slot.cached(rest);
    return cached != null && cached.version <= version ? cached : readAhead(rest);
  }

  private static boolean startsIn(TableReads.Range range, Page page) {
    return range.direction() == TableReads.Direction.FORWARD
        ? page.covers(range.from())
        : Layout.ORDER.compare(page.from, range.to()) < 0 && Layout.ORDER.compare(range.to(), page.to) <= 0;
  }

  private static boolean isOfKeys(TableReads.Range range) {
    return range.from()[0] == Layout.META;
  }

  @Override
  public Page pageWithValues(TableReads.Range rest) {
    if (isOfKeys(rest)) {
      wantsStrings = true;
    }
    return readAhead(rest);
  }

  /** A forward scan runs on into the next collections, which were created next and are often read next. */
  private Page readAhead(TableReads.Range rest) {
    boolean forward = rest.direction() == TableReads.Direction.FORWARD;
    int window = slot.readAhead.windowBytes(forward ? rest.from() : rest.to());
    byte[] end = regionEnd(rest.from());
    Page page = scan(
        forward && Layout.ORDER.compare(rest.to(), end) < 0
            ? new TableReads.Range(rest.from(), end, rest.direction())
            : rest,
        limits(rest, window, wantsStrings));
    slot.readAhead.ended(forward ? page.to : page.from, window);
    if (isOfKeys(rest)) {
      lastKeys = page;
    } else {
      lastElements = page;
    }
    return page;
  }

  static TableReads.Limits limits(TableReads.Range range, int windowBytes, boolean withStrings) {
    return isOfKeys(range) && !withStrings
        ? new TableReads.Limits(windowBytes / BYTES_PER_SCANNED_KEY, windowBytes, Page.SHORT_VALUE_BYTES)
        : new TableReads.Limits(Integer.MAX_VALUE, windowBytes, MAX_SCANNED_VALUE_BYTES);
  }

  private static byte[] regionEnd(byte[] key) {
    return new byte[]{(byte) (key[0] + 1)};
  }

  /** Reads the start of a range from a storage server, and offers it to the cache. */
  Page scan(TableReads.Range range, TableReads.Limits limits) {
    Page page = read(range, limits);
    slot.offer(page);
    return page;
  }

  /** The same without blocking. Throws a {@link CacheMissException} if the first row is not ready. */
  Page scanNow(TableReads.Range range, TableReads.Limits limits, ReadBudget budget) {
    Page page = toPage(range, slot.storage.scanNow(at, range, limits, budget));
    slot.offer(page);
    return page;
  }

  /** Whether no flush has begun since this version. */
  boolean isCacheable() { return slot.accepts(version); }

  /** Caches the parts of a page that the cache lacks. Returns false if a flush has made the page outdated. */
  boolean fill(Page page) {
    return slot.fill(page);
  }

  Page read(TableReads.Range range, TableReads.Limits limits) {
    return toPage(range, slot.storage.scan(at, range, limits));
  }

  private Page toPage(TableReads.Range range, TableReads.Page reply) {
    boolean forward = range.direction() == TableReads.Direction.FORWARD;
    List<TableReads.Row> rows = forward ? reply.rows() : reply.rows().reversed();
    PageBuilder builder = new PageBuilder(
        rows.stream().mapToInt(row -> Page.ROW_HEADER_BYTES + row.key().length + row.value().length).sum());
    rows.forEach(row -> builder.add(row.key(), row.value(), row.valueLength()));
    return builder.build(reply.complete() || forward ? range.from() : rows.getFirst().key(),
        reply.complete() || !forward ? range.to() : Layout.after(rows.getLast().key()), version);
  }

  @Override
  public byte[] longValue(byte[] key) {
    byte[] value = get(List.of(key), 1).getFirst();
    if (value == null) {
      throw inconsistent();
    }
    return value;
  }

  @Override
  public EngineIterator iterate(byte[] from, byte[] to) {
    return new PageIterator(this, from, to, () -> {});
  }

  @Override
  public void close() {
    slot.release(this);
  }
}
