package io.pika.node.store.remote;

import io.pika.node.storage.TableReads;
import io.pika.node.store.engine.ReadBudget;
import io.pika.node.store.format.CollectionIds;
import io.pika.node.store.format.EntryStub;
import io.pika.node.store.format.Layout;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One slot below the write buffer: its contents as of a WAL offset. Keys are slot-relative. Thread-safe.
 *
 * <p>Each flush makes a new version. It patches the cached pages first and publishes the version last, so a cached page is valid from its
 * own version up to the current one. A fetched page is cached only if no flush has begun since its version.
 */
final class RemoteSlot {
  /** Of the lookups that found a key absent, one in this many also reads the gap after the key. */
  private static final int GAP_PROBE_INTERVAL = 16;

  final int id;
  final PageCache cache;
  final MeteredReads storage;
  final ReadAhead readAhead;
  final KeyLoader keyLoader;
  /** One permit for all slots of the table, held by the probe that follows a batched read. */
  final Semaphore gapProbes;
  /** Keys that batched reads have found absent since the last such probe. */
  final AtomicInteger absentKeys = new AtomicInteger();

  private final Set<RemoteSnapshot> snapshots = new HashSet<>();
  private long version;
  private long offset;
  /** The index of the last record at {@link #offset}. */
  private long index;
  /** Like {@link #frozenOffset}, used only by the flusher. */
  private WalOffsets.Mark frozenAt = new WalOffsets.Mark();
  private long frozenOffset;
  private int absentLookups;
  /** Ahead of {@link #version} during a flush. Guarded by the cache. */
  private long cacheVersion;

  RemoteSlot(int id, long offset, long index, PageCache cache, MeteredReads storage, KeyLoader keyLoader,
      Semaphore gapProbes) {
    this.id = id;
    this.offset = offset;
    this.index = index;
    this.cache = cache;
    this.storage = storage;
    this.keyLoader = keyLoader;
    this.gapProbes = gapProbes;

    this.readAhead = new ReadAhead(cache.capacityBytes());
  }

  /** Never blocks. A value may be cut to an entry's head if no more is wanted, or be replaced by an {@link EntryStub}. */
  byte @Nullable [] getCached(byte[] key, int maxBytes, ReadBudget budget) {
    Page page = cache.covering(id, key);
    int row = page == null ? -1 : page.search(key);
    boolean wantsStub = maxBytes == EntryStub.BYTES;
    if (page == null || (row >= 0 && !page.hasValue(row, wantsStub ? Layout.HEAD_BYTES : maxBytes))) {
      return readNow(key, maxBytes, budget);
    }
    storage.hits.increment();
    if (row < 0) {
      page.referenced = true;
      return null;
    }
    page.touch();
    return wantsStub ? page.stub(row) : page.value(row, maxBytes);
  }

  /**
   * The row cache keeps the result, so it gets no page. It needs no snapshot either: if the pin passes the offset meanwhile, the
   * read is at worst not ready.
   */
  private byte @Nullable [] readNow(byte[] key, int maxBytes, ReadBudget budget) {
    if (!storage.isLocal() || !budget.allowsRead()) {
      throw storage.miss();
    }
    TableReads.Row row = storage.getNow(at(), key, Math.max(maxBytes, Page.SHORT_VALUE_BYTES), budget);
    return maxBytes == EntryStub.BYTES && row != null && row.isTruncated()
        ? EntryStub.of(row.value(), row.valueLength())
        : Page.valueOrHead(row);
  }

  /** Whether the cache has all that a read of up to so many bytes would keep. Of a longer value, that is the head. */
  boolean isCached(byte[] key, int maxBytes) {
    Page page = cache.covering(id, key);
    int row = page == null ? -1 : page.search(key);
    return page != null
        && (row < 0 || page.hasValue(row, page.valueLength(row) > maxBytes ? Layout.HEAD_BYTES : maxBytes));
  }

  private synchronized TableReads.At at() {
    return new TableReads.At(id, offset);
  }

  /** The page at which a scan of the range starts. */
  @Nullable
  Page cached(TableReads.Range range) {
    return range.direction() == TableReads.Direction.FORWARD
        ? cache.covering(id, range.from())
        : cache.before(id, range.to());
  }

  void offer(Page fetched) {
    synchronized (cache) {
      if (fetched.version == cacheVersion) {
        cache.put(id, fetched);
      }
    }
  }

  boolean accepts(long fetchedVersion) {
    synchronized (cache) {
      return fetchedVersion == cacheVersion;
    }
  }

  /** Like {@link #offer}, but keeps the cached pages, which may have values. */
  boolean fill(Page fetched) {
    synchronized (cache) {
      boolean current = accepts(fetched.version);
      if (current) {
        cache.fill(id, fetched);
      }
      return current;
    }
  }

  synchronized boolean hasRecords() {
    return index > 0;
  }

  synchronized boolean isGapProbeDue() { return ++absentLookups % GAP_PROBE_INTERVAL == 0; }

  synchronized RemoteSnapshot snapshot() {
    RemoteSnapshot snapshot = new RemoteSnapshot(this, version, offset);
    snapshots.add(snapshot);
    return snapshot;
  }

  synchronized void release(RemoteSnapshot snapshot) {
    snapshots.remove(snapshot);
  }

  synchronized long oldestOffset() {
    return snapshots.stream().mapToLong(RemoteSnapshot::offset).min().orElse(offset);
  }

  /** Moves to a later offset if the slot's newest record is already flushed. */
  synchronized void advance(long committedOffset, long newestIndex) {
    if (newestIndex == index) {
      offset = Math.max(offset, committedOffset);
    }
  }

  /** The memtable that is flushed next holds exactly the slot's records before this mark. */
  void freeze(WalOffsets.Mark mark) {
    frozenAt = mark;
  }

  /** Waits until storage servers can read the frozen memtable's records. Empty if the table is closed before. */
  Optional<SlotPatch> beginFlush(WalOffsets wal) {
    OptionalLong committed = wal.await(frozenAt);
    if (committed.isEmpty()) {
      return Optional.empty();
    }
    long next;
    long flushedIndex;
    synchronized (this) {
      frozenOffset = committed.getAsLong();
      next = version + 1;
      flushedIndex = index;
    }
    synchronized (cache) {
      cacheVersion = next;
    }
    SlotPatch patch = new SlotPatch(cache, id, next);
    // What is known to be empty needs no read: a slot without records, and the ids of collections that did not exist yet.
    if (flushedIndex == 0) {
      patch.deleteRange(Layout.DATA_FROM, Layout.DATA_TO);
    } else {
      patch.deleteRange(Layout.element(CollectionIds.of(flushedIndex + 1, 0), Layout.NO_VALUE),
          Layout.STRAYS_KEY);
    }
    return Optional.of(patch);
  }

  synchronized void endFlush(long newestIndex) {
    version++;
    offset = Math.max(offset, frozenOffset);
    index = newestIndex;
  }
}
