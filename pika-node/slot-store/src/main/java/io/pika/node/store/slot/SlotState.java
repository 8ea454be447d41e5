package io.pika.node.store.slot;

import io.pika.core.model.RaftEpoch;
import io.pika.node.log.position.Digest;
import io.pika.node.log.position.History;
import io.pika.node.store.api.KeyListener;
import io.pika.node.store.api.WriteTotals;
import io.pika.node.store.cache.RowCache;
import io.pika.node.store.cache.SlotRangeCache;
import io.pika.node.store.cache.SlotRowCache;
import io.pika.node.store.format.CollectionIds;
import io.pika.node.store.format.FullSyncState;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.Layout.SlotHeader;
import io.pika.node.store.format.PackedRows;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memory.Slabs;
import io.pika.node.store.memtable.Memtable;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** What is in memory of a slot that was touched. Everything but the final fields is guarded by the slot's lock, unless it says otherwise. */
public final class SlotState {
  public static final long NEVER = Long.MAX_VALUE;
  /** More than the entry of a collection has. */
  private static final int SHORT_ENTRY_BYTES = PackedRows.MAX_BYTES + 1;
  private static final int MAX_RECORD_WAITERS = 16_384;

  private final int table;
  private final int slot;
  private final byte[] prefix;
  /** No other state of this slot has or had it, in this process or before. */
  private final long life;
  private final FullSyncState copied;
  private final Slabs slabs;
  private final HugeValues hugeValues = new HugeValues();

  /** Of the newest record, with what a batch has made and not yet appended. */
  private long epoch;
  private long index;
  private long keys;
  private long digest;
  private History history;
  /** Of all records that were made here, not followed, since this object is there; the same of those in the log is read without the lock. */
  private long madeBytes;
  private long loggedBytes;
  private volatile long loggedRecords;
  /** End of the newest frame in the log with a record of this slot; what a read of the slot waits for. */
  private long position;
  /** No key expires before; may be too early, never too late. {@link #NEVER}: nothing is known to be due. */
  private long nextDueMs = NEVER;
  /**
   * The index of expiry has no entry before this one, but the marks of all that were deleted, to step over one by one until RocksDB has compacted them. Holds
   * for the epoch at which the leader has looked: what a follower is sent does not move it.
   */
  private byte[] firstExpiry = Layout.EXPIRY_FROM;
  private long firstExpiryEpoch;

  /** What the read tier has of what RocksDB has. */
  private final SlotRowCache reads;
  /** The same in order, of places where neighbours were read. */
  private final SlotRangeCache ranges;

  /** Effects since the last rotation; null: none. */
  private @Nullable Memtable active;
  /** Effects that are on their way to RocksDB, older than the active ones; null: none. */
  private @Nullable Memtable flushing;
  /** RocksDB may have keys of the slot. Until then nobody needs to look there: a seek in a slot without keys ends at the
   * neighbours', whose values may be huge. */
  private boolean stored;
  /** How often the flusher has taken its layer. */
  private int rotations;
  /** Index of the newest record that RocksDB has effects of, as far as they are not in memory too. */
  private long storedIndex;
  /** In a raft table, of the newest record that is known to be committed. Used without the lock. */
  private volatile long committedIndex;
  /** It is in the flusher's queue, or about to be rotated. */
  private boolean dirty;
  /** The flusher has been told that the slot alone has much. */
  private boolean hurried;
  /** Its active layer should go to RocksDB soon: it has a deleted range, which frees space, or is in the way of an image or of walks. Read without the lock. */
  private volatile boolean flushRequested;
  /** See {@code SlotStatistics}. */
  private final SlotCounters counters = new SlotCounters();
  /** The table was dropped: nothing of it goes to RocksDB any more. */
  private boolean gone;
  /** Held by {@link WatchLogs}; null: nobody watched the slot. */
  private @Nullable WeakReference<WatchLog> watchLog;
  private @Nullable KeyListener listener;
  /** The epoch at which the leader has read the prepared transaction; 0: it must read it again. */
  private long lockEpoch;
  /** The epoch at which the leader has found no search index here, or {@link #NEVER}. */
  private long unindexedEpoch = NEVER;
  /** Null until a command misses. Members are removed without the lock. */
  private @Nullable Set<FetchedRows> fetchedRows;
  /** Null unless a replica read waits for the next record. */
  private @Nullable List<Runnable> recordWaiters;

  /** @param stored what RocksDB has of the slot; null: nothing */
  SlotState(int table, int slot, byte[] prefix, long life, SlotRowCache reads, SlotRangeCache ranges,
      Slabs slabs,
      @Nullable SlotHeader stored) {
    SlotHeader header = stored == null ? SlotHeader.NONE : stored;
    this.stored = stored != null;
    this.table = table;
    this.slot = slot;
    this.prefix = prefix;
    this.life = life;
    this.reads = reads;
    this.ranges = ranges;
    this.slabs = slabs;
    this.epoch = header.epoch();
    this.index = header.index();
    this.storedIndex = header.index();
    this.committedIndex = header.index();
    this.keys = header.keys();
    this.digest = header.digest();
    this.history = header.history();
    this.copied = header.copied();
  }

  public HugeValues hugeValues() {
    return hugeValues;
  }

  public int table() {
    return table;
  }

  public int slot() {
    return slot;
  }

  public byte[] prefix() {
    return prefix;
  }

  public long life() {
    return life;
  }

  public FullSyncState copied() {
    return copied;
  }

  public long epoch() {
    return epoch;
  }

  public long index() {
    return index;
  }

  public long keys() {
    return keys;
  }

  public long digest() {
    return digest;
  }

  public History history() {
    return history;
  }

  public long position() {
    return position;
  }

  public SlotRowCache reads() {
    return reads;
  }

  public SlotRangeCache ranges() {
    return ranges;
  }

  /**
   * The slot's counters at the start of a batch. The batch's view of the slot extends it, which saves an allocation
   * per slot and batch.
   */
  public abstract static class RollbackPoint {
    private final SlotState state;
    private final long epoch;
    private final long index;
    private final long keys;
    private final long digest;
    private final History history;
    private final long madeBytes;

    protected RollbackPoint(SlotState state) {
      this.state = state;
      epoch = state.epoch;
      index = state.index;
      keys = state.keys;
      digest = state.digest;
      history = state.history;
      madeBytes = state.madeBytes;
    }

    public final boolean hasRecord() {
      return state.index != index;
    }

    /** The records since this point are in the log, which now ends at the given position. */
    public final void logged(long end) {
      state.logged((int) (state.index - index), end);
    }

    public final void restore() {
      state.epoch = epoch;
      state.index = index;
      state.keys = keys;
      state.digest = digest;
      state.history = history;
      state.madeBytes = madeBytes;
    }
  }

  /** A command has ended with a record, which is not in the log yet. */
  public void recordCreated(long recordEpoch, int checksum, long bytes) {
    advance(recordEpoch, checksum);
    madeBytes += bytes;
  }

  /** The effects of a record that is already in the log were applied. */
  public void recordApplied(long recordEpoch, int checksum, long keyCount) {
    advance(recordEpoch, checksum);
    keys = keyCount;
    lockEpoch = 0;
    unindexedEpoch = NEVER;
    if (recordWaiters != null) {
      recordWaiters.forEach(Runnable::run);
      recordWaiters = null;
    }
  }

  /** Runs the action once, within the next {@link #recordApplied}; it must not block or throw. False if too many are waiting. */
  public boolean whenRecordApplied(Runnable action) {
    if (recordWaiters == null) {
      recordWaiters = new ArrayList<>();
    }
    return recordWaiters.size() < MAX_RECORD_WAITERS && recordWaiters.add(action);
  }

  /** The log has a record of this slot in the frame that ends here. */
  public void appendedAt(long frameEnd) {
    position = frameEnd;
  }

  public void commit(long recordIndex) {
    committedIndex = recordIndex;
  }

  public long committedIndex() {
    return committedIndex;
  }

  /** False for a record that a raft leader may still have to roll back. */
  public boolean isCommitted(long recordEpoch, long recordIndex) {
    return !RaftEpoch.isRaft(recordEpoch) || recordIndex <= committedIndex;
  }

  public boolean hasUncommitted() {
    return !isCommitted(epoch, index);
  }

  public long lockEpoch() {
    return lockEpoch;
  }

  public void lockEpoch(long loadedAt) {
    lockEpoch = loadedAt;
  }

  public boolean mayBeIndexed(long atEpoch) {
    return unindexedEpoch != atEpoch;
  }

  public void unindexedAt(long atEpoch) {
    unindexedEpoch = atEpoch;
  }

  public void keyAdded() {
    keys++;
  }

  public void keyRemoved() {
    keys--;
  }

  /** After a rollback, or after all keys were deleted. */
  public void resetKeyCount(long count) {
    keys = count;
  }

  /** One more record. Also one without effects leaves a layer, with which the header is flushed. */
  private void advance(long recordEpoch, int checksum) {
    writable();
    index++;
    digest = Digest.after(digest, checksum);
    if (epoch != recordEpoch) {
      epoch = recordEpoch;
      history = history.with(recordEpoch, index);
    }
  }

  /**
   * What was made here is in the log.
   *
   * @param end of the log behind it
   */
  private void logged(int records, long end) {
    position = end;
    loggedBytes = madeBytes;
    loggedRecords += records;
  }

  /** What {@link #logged} was told so far. Any thread. */
  public WriteTotals made() {
    long records = loggedRecords;
    return records == 0 ? WriteTotals.NOTHING : new WriteTotals(records, loggedBytes);
  }

  /** Null: nobody watched the slot lately. */
  public @Nullable WatchLog watchLog() {
    if (watchLog == null) {
      return null;
    }
    WatchLog log = watchLog.get();
    if (log == null) {
      watchLog = null;
    }
    return log;
  }

  WatchLog beginWatchLog() {
    WatchLog log = new WatchLog(index);
    watchLog = new WeakReference<>(log);
    return log;
  }

  public void listen(KeyListener replacement) {
    listener = replacement;
  }

  /** Whether anybody has to be told which keys are {@linkplain #touch written}. */
  public boolean isObserved() {
    return listener != null || watchLog() != null;
  }

  /** The record that is being made writes a key. */
  public void touch(byte[] key) {
    if (listener != null) {
      listener.written(key);
    }
    WatchLog log = watchLog();
    if (log != null) {
      log.touched(WatchLog.hash(key), index + 1);
    }
  }

  /** An expired key is deleted. For WATCH it has changed already, by its time. */
  public void touchExpired(byte[] key) {
    if (listener != null) {
      listener.written(key);
    }
  }

  /** The record that is being made deletes all keys. */
  public void touchAll() {
    if (listener != null) {
      listener.cleared();
    }
  }

  /** The record that is being made writes elements of a collection. */
  public void touch(long collection) {
    WatchLog log = watchLog();
    if (log != null) {
      log.touched(WatchLog.hash(collection), index + 1);
    }
  }

  public SlotCounters counters() {
    return counters;
  }

  /** Returns whether this is earlier than any expiry scheduled so far. */
  boolean scheduleExpiry(long atMs) {
    if (atMs >= nextDueMs) {
      return false;
    }
    nextDueMs = atMs;
    return true;
  }

  public void clearExpirySchedule() {
    nextDueMs = NEVER;
  }

  public byte[] firstExpiry(long atEpoch) {
    return atEpoch == firstExpiryEpoch ? firstExpiry : Layout.EXPIRY_FROM;
  }

  public void foundFirstExpiry(byte[] entry, long atEpoch) {
    firstExpiry = entry;
    firstExpiryEpoch = atEpoch;
  }

  public void addedExpiry(byte[] entry) {
    if (Layout.ORDER.compare(entry, firstExpiry) < 0) {
      firstExpiry = entry;
    }
  }

  public SlotHeader header() {
    return new SlotHeader(epoch, index, keys, digest, history, copied);
  }

  public Memtable writable() {
    if (active == null) {
      active = new Memtable(slabs);
    }
    return active;
  }

  /** Nothing of the batch that runs is left here. A layer that it has begun would never be flushed, and keep its slabs. */
  public void takenBack() {
    if (active != null && active.isEmpty() && active.toldBytes() == 0) {
      active.close();
      active = null;
    }
  }

  /** How much the layer of its effects has grown since this was last asked. */
  public long takeGrowth() {
    return active == null ? 0 : active.takeGrowth();
  }

  public @Nullable Memtable active() {
    return active;
  }

  public @Nullable Memtable flushing() {
    return flushing;
  }

  public int rotations() {
    return rotations;
  }

  public boolean isStored() { return stored; }

  public boolean isDirty() { return dirty; }

  public boolean isGone() { return gone; }

  public boolean isFlushRequested() { return flushRequested; }

  public void markDirty() {
    dirty = true;
  }

  public void requestFlush() {
    flushRequested = true;
  }

  /** Returns true once per memtable, when it has reached the threshold. */
  public boolean markIfLarge(long thresholdBytes) {
    if (active == null || hurried || active.toldBytes() < thresholdBytes) {
      return false;
    }
    hurried = true;
    return true;
  }

  /** Freezes the active memtable, which stays readable until {@link #endFlush}. Returns null if there is nothing to flush. */
  public @Nullable Memtable beginFlush() {
    dirty = false;
    hurried = false;
    flushRequested = false;
    // Records whose effects cancel each other out still need their header flushed.
    if (active == null || gone || active.isEmpty() && index == storedIndex) {
      return null;
    }
    flushing = active;
    active = null;
    rotations++;
    return flushing;
  }

  /** The engine has the frozen memtable, and with it all records up to the index. The caller closes the memtable. */
  public void endFlush(Memtable flushed, long flushedIndex) {
    flushing = null;
    ranges.flushed(flushed);
    if (fetchedRows != null) {
      fetchedRows.forEach(rows -> rows.flushed(flushed));
    }
    stored = true;
    storedIndex = flushedIndex;
  }

  /** Retires this state without flushing it. Returns the write buffer bytes freed. */
  public long discard() {
    long freed = 0;
    if (active != null) {
      freed = active.toldBytes();
      active.close();
    }
    gone = true;
    reads.close();
    active = null;
    // A frozen memtable belongs to a failed flush, whose retry closes it.
    flushing = null;
    return freed;
  }

  public int entriesInMemory() {
    return (active == null ? 0 : active.size())
        + (flushing == null ? 0 : flushing.size());
  }

  public long bytesInMemory() {
    return (active == null ? 0 : active.bytes()) + (flushing == null ? 0 : flushing.bytes());
  }

  /** A copy that nobody changes of what is in memory of a range of keys. */
  public SlotState part(byte[] from, byte[] to) {
    SlotState part = new SlotState(table, slot, prefix, life, reads, ranges, slabs, stored ? header() : null);
    part.storedIndex = storedIndex;
    part.active = active == null ? null : active.part(from, to);
    part.flushing = flushing == null ? null : flushing.part(from, to);
    return part;
  }

  /** The value that the memory tier has, {@link Memtable#DELETED}, or null: RocksDB knows. */
  byte @Nullable [] find(byte[] key) {
    return find(HashedKey.of(key), Integer.MAX_VALUE);
  }

  byte @Nullable [] find(HashedKey key, int most) {
    byte[] found = active == null ? null : active.get(key, most);
    return found == null && flushing != null ? flushing.get(key, most) : found;
  }

  /** Whether a layer says anything of a key, be it that it is deleted. */
  public boolean isInLayers(HashedKey key) {
    return find(key, 0) != null;
  }

  /**
   * The value of a key, or so many bytes of it at least; no bytes: there is no such key; null: only the disk knows.
   *
   * @param arrays for what comes from the read tier, see {@link RowCache#get}
   */
  public byte @Nullable [] known(HashedKey key, int most, IntFunction<byte[]> arrays) {
    byte[] found = find(key, most);
    if (found != null) {
      return found;
    }
    return stored ? reads.get(key, most, arrays) : RowCache.ABSENT;
  }

  /** The head of a key's entry, or more of it, if it is there and known without the disk. */
  public byte @Nullable [] knownHead(HashedKey key) {
    byte[] known = find(key, Layout.HEAD_BYTES);
    if (known == null && stored) {
      known = reads.get(key, SHORT_ENTRY_BYTES);
      key.rememberStored(known != null && known.length < SHORT_ENTRY_BYTES ? known : null);
    }
    return known == Memtable.DELETED || known == RowCache.ABSENT ? null : known;
  }

  /**
   * Whether elements of a collection may be in RocksDB. They are effects of records from the one on that made the collection,
   * whose index is in its number; of one that RocksDB has not got yet, or that is still on its way, all is in memory.
   */
  public boolean mayStore(long collection) {
    return stored && CollectionIds.recordIndex(collection) <= storedIndex;
  }

  /** What waiting commands have fetched of this slot. */
  Set<FetchedRows> fetchedRows() {
    if (fetchedRows == null) {
      fetchedRows = ConcurrentHashMap.newKeySet();
    }
    return fetchedRows;
  }
}
