package io.pika.node.store.rocksdb;

import io.pika.node.admission.AdmissionController;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.engine.EngineFile;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.EngineMaintenance;
import io.pika.node.store.engine.EngineSnapshot;
import io.pika.node.store.engine.StorageEngine;
import io.pika.node.store.format.Layout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexShorteningMode;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** The storage engine on a local RocksDB: one column family, with its write-ahead log turned off. */
public final class RocksEngine implements StorageEngine {
  static final int BLOCK_BYTES = 4 << 10;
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
  static final int FILES_BEFORE_COMPACTION = 8;
  /** RocksDB's. Else the level below takes as much as those files together: then a compaction of them writes little anew that has not changed. */
  private static final long LEAST_FIRST_LEVEL_BYTES = 256L << 20;
  private static final int FILES_BEFORE_OWN_BRAKE = 80;
  private static final int LEVELS = 7;
  /**
   * One of them flushes. With a single compaction at a time the files that were flushed wait for the one below, for many seconds, until RocksDB
   * takes hardly anything any more.
   */
  private static final int BACKGROUND_JOBS = 4;
  private static final int SUBCOMPACTIONS_MAX = 4;
  private static final int LOG_FILE_BYTES = 4 << 20;
  static final int LARGE_VALUE_BYTES = 32 << 10;
  private static final int KEPT_EVERY = 8;
  private static final long SIMULATED_READ_NANOS = 5_000;
  private static final long CACHE_SHARD_BYTES = 2 << 20;
  private static final int CACHE_SHARD_BITS_MAX = 6;

  static {
    RocksLibrary.require();
  }

  private final List<AutoCloseable> natives = new ArrayList<>();
  private final WriteOptions unlogged;
  private final FlushOptions waiting;
  private final ReadOptions keeping;
  private final ReadOptions passing;
  /** About: threads count without a guard. */
  private int readsOfMany;
  private final RocksDB db;
  private final Path directory;
  private final Options fileOptions;
  private final AtomicLong lastFile = new AtomicLong();
  private final RocksMaintenance maintenance;
  private final @Nullable RocksThrottle throttle;
  private final Object flushing = new Object();
  /** Number of the newest write that a flush has made durable. */
  private long flushed = -1;
  private final boolean isSimulated;
  private final ReadLatency times = new ReadLatency();
  private final Level0Probes probes = new Level0Probes();
  /** Of the level below level 0, at most. */
  private final long firstLevelBytes;

  public RocksEngine(Path directory, StoreOptions bounds) {
    this(directory, bounds, null);
  }

  /** @param env null: the operating system's files. Those of a simulation always take the same time, however busy the machine is. */
  RocksEngine(Path directory, StoreOptions bounds, @Nullable Env env) {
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
      throttle = isSimulated ? null : own(new RocksThrottle(options));
      db = RocksDB.open(options, directory.toString());
    } catch (RocksDBException e) {
      closeNatives();
      throw failure("RocksDB in " + directory + " cannot be opened", e);
    }
    maintenance = new RocksMaintenance(db, directory, passing, probes, firstLevelBytes);
    this.directory = directory;
    // ZSTD would take more CPU than all the rest of a full sync.
    fileOptions = own(new Options(options)).setBottommostCompressionType(CompressionType.LZ4_COMPRESSION);
    if (!isSimulated) {
      try {
        RocksFile.deleteAll(directory);
      } catch (StoreException e) {
        close();
        throw e;
      }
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
        // The store's own rows sort last. A file that held them with a table's would span the gap in which new slots are ingested.
        .setSstPartitionerFactory(own(new SstPartitionerFixedPrefixFactory(1)))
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

  @Override
  public byte @Nullable [] get(byte[] key) {
    long before = System.nanoTime();
    try {
      return db.get(key);
    } catch (RocksDBException e) {
      throw failure("reading from RocksDB failed", e);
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
  @Override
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
      throw failure("reading from RocksDB failed", e);
    } finally {
      times.took(Math.max(1, values.size()), before, System.nanoTime());
      probes.count(values.size());
    }
  }

  @Override
  public long usualReadNanos() {
    return isSimulated ? SIMULATED_READ_NANOS : times.usualNanos();
  }

  @Override
  public boolean mayStall() {
    return !isSimulated && times.mayStall();
  }

  @Override
  public EngineBatch newBatch(int expectedBytes) {
    return new RocksBatch(this, expectedBytes);
  }

  @Override
  public Optional<EngineFile> newFile() {
    return isSimulated
        ? Optional.empty()
        : Optional.of(new RocksFile(db, maintenance, fileOptions,
            directory.resolve(lastFile.incrementAndGet() + RocksFile.SUFFIX)));
  }

  void write(WriteBatch batch) {
    maintenance.beforeWrite(batch.getDataSize());
    try {
      db.write(unlogged, batch);
    } catch (RocksDBException e) {
      throw failure("writing to RocksDB failed", e);
    }
  }

  @Override
  public void submitTo(AdmissionController admission) {
    RocksThrottle real = throttle;
    if (real != null) {
      admission.regulate(() -> real.adjust(admission, maintenance::urgency));
    }
  }

  @Override
  public EngineMaintenance maintenance() {
    return maintenance;
  }

  /** Returns when all that was written survives a power loss. Of several who wait for one flush, one makes the next. */
  @Override
  public void flush() {
    long written = maintenance.newestWrite();
    synchronized (flushing) {
      if (flushed >= written) {
        return;
      }
      long covered = maintenance.newestWrite();
      try {
        db.flush(waiting);
      } catch (RocksDBException e) {
        throw failure("flushing RocksDB failed", e);
      }
      flushed = covered;
    }
  }

  @Override
  public EngineIterator iterate(byte[] prefix, byte[] from, byte[] to) {
    return new RocksIteration(prefix, from, to, new ReadOptions());
  }

  @Override
  public EngineSnapshot snapshot(byte[] prefix) {
    return new RocksSnapshot(prefix);
  }

  private final class RocksSnapshot implements EngineSnapshot {
    private final Snapshot rocks = db.getSnapshot();
    private final byte[] prefix;

    private RocksSnapshot(byte[] prefix) {
      this.prefix = prefix;
    }

    /** What it passes is not to crowd the block cache: it is read once. */
    @Override
    public EngineIterator iterate(byte[] from, byte[] to) {
      return new RocksIteration(prefix, from, to,
          new ReadOptions().setSnapshot(rocks).setFillCache(false));
    }

    @Override
    public void close() {
      db.releaseSnapshot(rocks);
      rocks.close();
    }
  }

  static StoreException failure(String what, RocksDBException e) {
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

  private final class RocksIteration implements EngineIterator {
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
        throw failure("reading from RocksDB failed", e);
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
        return EngineIterator.super.value(most);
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
