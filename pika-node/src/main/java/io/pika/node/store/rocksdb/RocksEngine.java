package io.pika.node.store.rocksdb;

import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.flush.Compactor;
import io.pika.node.store.format.Layout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompressionType;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexShorteningMode;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RocksDB below the memory tier: one key space, no WAL. What is written is durable after {@link #flush}; before, a
 * crash leaves some prefix of the write batches, each wholly or not at all. Any thread. Its failures are
 * {@link StoreException}s of kind DISK.
 */
public final class RocksEngine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RocksEngine.class);
  public static final int BLOCK_BYTES = 4 << 10;
  private static final int FILTER_BITS = 10;
  /** Who adds a member or a field asks whether it is there, and mostly it is not: a search in a full memtable takes microseconds. */
  private static final double MEMTABLE_FOR_FILTER = 0.02;
  /** Every so many keys of an index one is written in full; the others share what they begin with. */
  private static final int INDEX_RESTARTS = 8;
  /** Smaller ones are found more slowly than they are read. */
  private static final int INDEX_PIECE_BYTES = 16 << 10;
  /** Of the cache, if they need it: a block of them serves many keys. */
  private static final double CACHE_FOR_INDEXES = 0.8;
  /** Twice RocksDB's: they lie over all data of the level below, which is written anew for them. Look-ups ask their filters. */
  private static final int FILES_BEFORE_COMPACTION = 8;
  /** RocksDB's. Else the level below takes as much as those files together: then a compaction of them writes little anew that has not changed. */
  private static final long LEAST_FIRST_LEVEL_BYTES = 256L << 20;
  /** With more of them what is written waits, so long for each megabyte and each file. */
  private static final int FILES_AT_EASE = 20;
  private static final long BRAKE_NANOS = TimeUnit.MILLISECONDS.toNanos(8);
  /** For a slot with much, which goes in one batch: whoever writes holds up the next round of flushing. */
  private static final long LONGEST_BRAKE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int FILES_BEFORE_OWN_BRAKE = 80;
  private static final int LEVELS = 7;
  /**
   * One of them flushes. With a single compaction at a time the files that were flushed wait for the one below, for many seconds, until RocksDB
   * takes hardly anything any more.
   */
  private static final int BACKGROUND_JOBS = 4;
  private static final int SUBCOMPACTIONS_MAX = 4;
  private static final int LOG_FILE_BYTES = 4 << 20;
  private static final int LARGE_VALUE_BYTES = 32 << 10;
  private static final int KEPT_EVERY = 8;
  private static final long SIMULATED_READ_NANOS = 5_000;
  private static final long CACHE_SHARD_BYTES = 2 << 20;
  private static final int CACHE_SHARD_BITS_MAX = 6;

  /** A position among keys, within bounds. One thread. */
  public interface Iteration extends AutoCloseable {
    /** To the first key at or after this one. */
    void seek(byte[] key);

    /** To the last key before this one. */
    void seekBefore(byte[] key);

    void next();

    void previous();

    /** False: behind the last key, or before the first one. */
    boolean valid();

    byte[] key();

    byte[] value();

    default int valueLength() {
      return value().length;
    }

    /** So many bytes of it, or all. */
    default byte[] value(int most) {
      byte[] value = value();
      return value.length <= most ? value : Arrays.copyOf(value, most);
    }

    @Override
    void close();
  }

  /** Where RocksDB is known to have no keys. */
  public static final Iteration NOTHING = new Iteration() {
    @Override
    public void seek(byte[] key) {}

    @Override
    public void seekBefore(byte[] key) {}

    @Override
    public void next() {}

    @Override
    public void previous() {}

    @Override
    public boolean valid() {
      return false;
    }

    @Override
    public byte[] key() {
      throw new IllegalStateException("there is no key here");
    }

    @Override
    public byte[] value() {
      throw new IllegalStateException("there is no key here");
    }

    @Override
    public void close() {}
  };

  static {
    RocksLibrary.require();
  }

  private final List<AutoCloseable> natives = new ArrayList<>();
  private final Path directory;
  private final WriteOptions unlogged;
  private final FlushOptions waiting;
  private final ReadOptions keeping;
  private final ReadOptions passing;
  /** About: threads count without a guard. */
  private int readsOfMany;
  private final RocksDB db;
  private final Object flushing = new Object();
  /** Number of the newest write that a flush has made durable. */
  private long flushed = -1;
  private final boolean isSimulated;
  private final ReadLatency times = new ReadLatency();
  private final Level0Probes probes = new Level0Probes();
  /** Of the level below level 0, at most. */
  private final long firstLevelBytes;
  private volatile boolean compactsEarly;

  /** @param env null: the operating system's files. Those of a simulation always take the same time, however busy the machine is. */
  public RocksEngine(Path directory, StoreOptions bounds, @Nullable Env env) {
    this.directory = directory;
    isSimulated = env != null;
    firstLevelBytes = Math.max(LEAST_FIRST_LEVEL_BYTES, FILES_BEFORE_COMPACTION * bounds.memtableBytes());
    unlogged = own(new WriteOptions().setDisableWAL(true));
    waiting = own(new FlushOptions().setWaitForFlush(true));
    keeping = own(new ReadOptions());
    passing = own(new ReadOptions().setFillCache(false));
    Options options = options(bounds);
    if (env != null) {
      options.setEnv(env);
    }
    try {
      db = RocksDB.open(options, directory.toString());
    } catch (RocksDBException e) {
      closeNatives();
      throw trouble("RocksDB in " + directory + " cannot be opened", e);
    }
  }

  /**
   * Large values lie in files of their own. In a block beside keys they are read by whoever seeks near them, also by
   * other tables: a seek downwards goes to the last key before it in every file of the tree, whatever its table.
   *
   * <p>Keys in the index of a file are not shortened: the one after a table's last block would then stand for all tables
   * above it, and every seek there would read that block, which is as big as its biggest value.
   *
   * <p>Indexes and filters are cut in pieces of some kilobytes. They grow with the data, and where they have outgrown the cache a
   * look-up reads the piece that it needs, not megabytes.
   */
  private Options options(StoreOptions bounds) {
    Cache cache = own(
        new LRUCache(bounds.blockCacheBytes(), shardBits(bounds.blockCacheBytes()), false,
            CACHE_FOR_INDEXES));
    BlockBasedTableConfig table = new BlockBasedTableConfig().setBlockCache(cache)
        .setFilterPolicy(own(new BloomFilter(FILTER_BITS))).setCacheIndexAndFilterBlocks(true)
        .setPinL0FilterAndIndexBlocksInCache(true).setBlockSize(BLOCK_BYTES).setFormatVersion(5)
        .setIndexShortening(IndexShorteningMode.kNoShortening).setIndexType(IndexType.kTwoLevelIndexSearch)
        .setIndexBlockRestartInterval(INDEX_RESTARTS).setPartitionFilters(true)
        .setPinTopLevelIndexAndFilter(true).setMetadataBlockSize(INDEX_PIECE_BYTES);
    return own(new Options()).setCreateIfMissing(true).setTableFormatConfig(table)
        .setWriteBufferSize(bounds.memtableBytes()).setMaxWriteBufferNumber(StoreOptions.MEMTABLES)
        .setMemtableWholeKeyFiltering(true).setMemtablePrefixBloomSizeRatio(MEMTABLE_FOR_FILTER)
        .setMaxOpenFiles(bounds.openFiles()).setMaxBackgroundJobs(BACKGROUND_JOBS)
        .setMaxSubcompactions(Math.clamp(Runtime.getRuntime().availableProcessors(), 1, SUBCOMPACTIONS_MAX))
        .setLevel0FileNumCompactionTrigger(FILES_BEFORE_COMPACTION)
        .setLevel0SlowdownWritesTrigger(FILES_BEFORE_OWN_BRAKE)
        .setLevel0StopWritesTrigger(2 * FILES_BEFORE_OWN_BRAKE)
        .setMaxBytesForLevelBase(firstLevelBytes)
        .setCompressionPerLevel(compression())
        .setEnableBlobFiles(true)
        .setMinBlobSize(LARGE_VALUE_BYTES).setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
        .setEnableBlobGarbageCollection(true).setBytesPerSync(1 << 20)
        .setAvoidFlushDuringShutdown(true).setStatsDumpPeriodSec(0).setStatsPersistPeriodSec(0)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL).setKeepLogFileNum(2).setMaxLogFileSize(LOG_FILE_BYTES);
  }

  /**
   * The first one is of files that were flushed, and are soon written anew: to make them small took a fifth of the flushing thread's time. The second is
   * of the level right below them, where data of some hundred megabytes lies and is written anew again and again. What is larger lies below, and is
   * worth the time.
   */
  private static List<CompressionType> compression() {
    List<CompressionType> levels = new ArrayList<>(
        Collections.nCopies(LEVELS, CompressionType.ZSTD_COMPRESSION));
    levels.set(0, CompressionType.NO_COMPRESSION);
    levels.set(1, CompressionType.LZ4_COMPRESSION);
    return levels;
  }

  /**
   * Each part of a cache has a lock, for which those who read ahead would wait. But a part must have room for many pieces of indexes and filters.
   */
  private static int shardBits(long cacheBytes) {
    long shards = Math.max(1, cacheBytes / CACHE_SHARD_BYTES);
    return Math.min(CACHE_SHARD_BITS_MAX, 63 - Long.numberOfLeadingZeros(shards));
  }

  private <T extends AutoCloseable> T own(T object) {
    natives.addFirst(object);
    return object;
  }

  public byte @Nullable [] get(byte[] key) {
    long before = System.nanoTime();
    try {
      return db.get(key);
    } catch (RocksDBException e) {
      throw trouble("reading from RocksDB failed", e);
    } finally {
      times.took(1, before, System.nanoTime());
      probes.count(1);
    }
  }

  /**
   * The values of the first keys, at least one, until they have so many bytes; null for a key that is not there. For who keeps the values: their blocks need
   * not be kept too. But pieces of indexes and filters come into the cache in the same way, so now and then all does.
   *
   * <p>One by one, which is as fast: {@code multiGetAsList} says "not there" of a key that it cannot read.
   *
   * @param buffer values are cut to its length
   */
  public List<byte @Nullable []> getSome(List<byte[]> keys, byte[] buffer, int enoughBytes) {
    ReadOptions options = ++readsOfMany % KEPT_EVERY == 0 ? keeping : passing;
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    long before = System.nanoTime();
    try {
      for (int bytes = 0; values.size() < keys.size() && bytes < enoughBytes;) {
        int length = Math.min(db.get(options, keys.get(values.size()), buffer), buffer.length);
        values.add(length == RocksDB.NOT_FOUND ? null : Arrays.copyOf(buffer, length));
        bytes += Math.max(0, length);
      }
      return values;
    } catch (RocksDBException e) {
      throw trouble("reading from RocksDB failed", e);
    } finally {
      times.took(Math.max(1, values.size()), before, System.nanoTime());
      probes.count(values.size());
    }
  }

  /** For estimates: 0 if the key is absent or unreadable. */
  public int storedLength(byte[] key) {
    try {
      return Math.max(0, db.get(passing, key, Layout.NO_VALUE));
    } catch (RocksDBException e) {
      return 0;
    }
  }

  /** How long it takes lately to look for one key. */
  public long usualReadNanos() {
    return isSimulated ? SIMULATED_READ_NANOS : times.usualNanos();
  }

  /** See {@link ReadLatency#mayStall}. */
  public boolean mayStall() {
    return !isSimulated && times.mayStall();
  }

  /** May take its time while compactions are behind. */
  public void write(WriteBatch batch) {
    if (compactsEarly) {
      compactEarly(false);
    }
    giveWay(batch.getDataSize());
    try {
      db.write(unlogged, batch);
    } catch (RocksDBException e) {
      throw trouble("writing to RocksDB failed", e);
    }
  }

  /**
   * The more files wait for a compaction, the slower: so it settles where compactions keep up. RocksDB's own brake comes late and hard, and
   * is only there if this one fails.
   */
  private void giveWay(long bytes) {
    int files = filesToCompact();
    if (files > FILES_AT_EASE) {
      long pause = (files - FILES_AT_EASE) * bytes * BRAKE_NANOS / (1 << 20);
      LockSupport.parkNanos(Math.min(pause, LONGEST_BRAKE_NANOS));
    }
  }

  /** See {@link Level0Probes#whenMany}. */
  public void whenMuchWasRead(Runnable listener) {
    probes.whenMany(listener);
  }

  /** After that, by one thread. Does not wait for the compaction. */
  public void compactIfReadsHavePaid() {
    long bytes = Math.min(fileBytes(), firstLevelBytes);
    if (probes.areEnough(filesToCompact(), bytes, directory.toFile().getUsableSpace())) {
      compactEarly(true);
    }
  }

  /** By RocksDB's own threads, which end with it. Until the next write. */
  private synchronized void compactEarly(boolean early) {
    compactsEarly = early;
    setOptions(MutableColumnFamilyOptions.builder()
        .setLevel0FileNumCompactionTrigger(early ? 1 : FILES_BEFORE_COMPACTION).build());
  }

  public void setOptions(MutableColumnFamilyOptions options) {
    try {
      db.setOptions(options);
    } catch (RocksDBException e) {
      // They hold all the same; nobody reads that file.
      LOG.warn("RocksDB has not written down its options: {}", e.getMessage());
    }
  }

  /** In level 0. */
  int filesToCompact() {
    try {
      return Integer.parseInt(db.getProperty("rocksdb.num-files-at-level0"));
    } catch (RocksDBException e) {
      throw trouble("RocksDB does not say how many files it has", e);
    }
  }

  /** Returns when all that was written survives a power loss. Of several who wait for one flush, one makes the next. */
  public void flush() {
    long written = newestWrite();
    synchronized (flushing) {
      if (flushed >= written) {
        return;
      }
      long covered = newestWrite();
      try {
        db.flush(waiting);
      } catch (RocksDBException e) {
        throw trouble("flushing RocksDB failed", e);
      }
      flushed = covered;
    }
  }

  /** Frees the space of files that lie wholly in a range that was deleted by a batch before. */
  public void deleteFiles(byte[] from, byte[] to) {
    try {
      db.deleteFilesInRanges(db.getDefaultColumnFamily(), List.of(from, to), false);
    } catch (RocksDBException e) {
      throw trouble("deleting a dropped table's files failed", e);
    }
  }

  /** About how much of the files is keys and values of a range, deleted or not. A few seeks in indexes. */
  public long fileBytes(Compactor.Range range) {
    try (Slice from = new Slice(range.from()); Slice to = new Slice(range.to())) {
      return db.getApproximateSizes(List.of(new Range(from, to)), SizeApproximationFlag.INCLUDE_FILES,
          SizeApproximationFlag.INCLUDE_BLOB_FILES)[0];
    }
  }

  public long fileBytes() {
    return number("rocksdb.total-sst-files-size") + number("rocksdb.total-blob-file-size");
  }

  public long blobBytes() {
    return number("rocksdb.live-blob-file-size");
  }

  /** Of the newest write. */
  public long newestWrite() {
    return db.getLatestSequenceNumber();
  }

  /** Whether a snapshot is open that does not see all that was written until then, and is owed what was deleted. */
  public boolean hasSnapshotBefore(long write) {
    long oldest = number("rocksdb.oldest-snapshot-sequence");
    return oldest != 0 && oldest < write;
  }

  /**
   * Rewrites the files that a range lies in without what is deleted; returns when it has, or was cancelled. Also those
   * on the lowest level: they may have what was deleted with the mark that it is, from when a snapshot saw it.
   */
  public void compact(Compactor.Range range, CompactRangeOptions options) {
    options.setExclusiveManualCompaction(false)
        .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    try {
      db.compactRange(db.getDefaultColumnFamily(), range.from(), range.to(), options);
    } catch (RocksDBException e) {
      throw trouble("compacting failed", e);
    }
  }

  /** Iterates over [from, to). */
  public Iteration iterate(byte[] from, byte[] to) {
    return iterate(Layout.NO_VALUE, from, to);
  }

  /** The same over keys that begin with a prefix, which all keys that are given and taken here are without. */
  public Iteration iterate(byte[] prefix, byte[] from, byte[] to) {
    return new RocksIteration(prefix, from, to, new ReadOptions());
  }

  /** What is there now. Close it, before this. */
  public Snapshot snapshot() {
    return new Snapshot(db.getSnapshot());
  }

  /** Not closed while an iteration begins. */
  public final class Snapshot implements AutoCloseable {
    private final org.rocksdb.Snapshot rocks;

    private Snapshot(org.rocksdb.Snapshot rocks) {
      this.rocks = rocks;
    }

    /** What it passes is not to crowd the block cache: it is read once. */
    public Iteration iterate(byte[] prefix, byte[] from, byte[] to) {
      return new RocksIteration(prefix, from, to,
          new ReadOptions().setSnapshot(rocks).setFillCache(false));
    }

    @Override
    public void close() {
      db.releaseSnapshot(rocks);
      rocks.close();
    }
  }

  public long number(String property) {
    try {
      return db.getLongProperty(property);
    } catch (RocksDBException e) {
      return 0;
    }
  }

  public static StoreException trouble(String what, RocksDBException e) {
    return new StoreException(StoreException.Kind.DISK, what + ": " + e.getMessage(), e);
  }

  /** Does not flush: what was not flushed is as lost as in a crash. */
  @Override
  public void close() {
    db.close();
    closeNatives();
  }

  private void closeNatives() {
    for (AutoCloseable each : natives) {
      try {
        each.close();
      } catch (Exception e) {
        throw new IllegalStateException("RocksDB's options cannot be closed", e);
      }
    }
  }

  private final class RocksIteration implements Iteration {
    private final byte[] prefix;
    private final Slice low;
    private final Slice high;
    private final ReadOptions options;
    private final RocksIterator rocks;

    private RocksIteration(byte[] prefix, byte[] from, byte[] to, ReadOptions unbound) {
      this.prefix = prefix;
      low = new Slice(Layout.key(prefix, from));
      high = new Slice(Layout.key(prefix, to));
      options = unbound.setIterateLowerBound(low).setIterateUpperBound(high);
      rocks = db.newIterator(options);
    }

    @Override
    public void seek(byte[] key) {
      probes.count(Level0Probes.OF_A_SEEK);
      rocks.seek(Layout.key(prefix, key));
    }

    @Override
    public void seekBefore(byte[] key) {
      probes.count(Level0Probes.OF_A_SEEK);
      rocks.seekForPrev(Layout.key(prefix, key));
      if (rocks.isValid() && Arrays.equals(key(), key)) {
        rocks.prev();
      }
    }

    @Override
    public void next() {
      rocks.next();
    }

    @Override
    public void previous() {
      rocks.prev();
    }

    @Override
    public boolean valid() {
      if (rocks.isValid()) {
        return true;
      }
      try {
        rocks.status();
        return false;
      } catch (RocksDBException e) {
        throw trouble("reading from RocksDB failed", e);
      }
    }

    @Override
    public byte[] key() {
      byte[] whole = rocks.key();
      return prefix.length == 0 ? whole : Arrays.copyOfRange(whole, prefix.length, whole.length);
    }

    @Override
    public byte[] value() {
      return rocks.value();
    }

    @Override
    public int valueLength() {
      return rocks.value(Layout.NO_VALUE);
    }

    @Override
    public byte[] value(int most) {
      if (most > Layout.HEAD_BYTES) {
        return Iteration.super.value(most);
      }
      byte[] head = new byte[most];
      int length = rocks.value(head);
      return length < most ? Arrays.copyOf(head, length) : head;
    }

    @Override
    public void close() {
      rocks.close();
      options.close();
      low.close();
      high.close();
    }
  }
}
