package io.pika.node.store.rocksdb;

import io.pika.node.store.engine.EngineMaintenance;
import io.pika.node.store.engine.EngineRange;
import io.pika.node.store.format.Layout;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** RocksDB's size estimates, compaction controls and level-0 write throttling. */
final class RocksMaintenance implements EngineMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(RocksMaintenance.class);
  /** Above this many L0 files, writes are delayed by {@link #BRAKE_NANOS} per MB for each extra file. */
  private static final int FILES_AT_EASE = 20;
  private static final long BRAKE_NANOS = TimeUnit.MILLISECONDS.toNanos(8);
  /** Caps the delay of one large batch, which would hold up the next flush. */
  private static final long LONGEST_BRAKE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** From this many L0 files on, compactions no longer yield to clients. */
  private static final int URGENT_FILES = 14;
  private static final long URGENT_BACKLOG_BYTES = 8L << 30;
  private static final long URGENT_FREE_BYTES = 2L << 30;

  private final RocksDB db;
  private final Path directory;
  private final ReadOptions passing;
  private final Level0Probes probes;
  private final long firstLevelBytes;
  private volatile boolean compactsEarly;

  /** @param passing options that do not fill the block cache */
  RocksMaintenance(RocksDB db, Path directory, ReadOptions passing, Level0Probes probes,
      long firstLevelBytes) {
    this.db = db;
    this.directory = directory;
    this.passing = passing;
    this.probes = probes;
    this.firstLevelBytes = firstLevelBytes;
  }

  /** Blocks while compactions are behind. */
  void beforeWrite(long bytes) {
    if (compactsEarly) {
      compactEarly(false);
    }
    giveWay(bytes);
  }

  /** By how much compactions must exceed their share so that writes do not stall. It doubles with each L0 file that is overdue. */
  double urgency() {
    int files = filesToCompact();
    // Clients lose more by reading L0 than its compaction takes from them.
    return files >= (compactsEarly ? 1 : URGENT_FILES)
        || number("rocksdb.estimate-pending-compaction-bytes") >= URGENT_BACKLOG_BYTES
        || directory.toFile().getUsableSpace() < URGENT_FREE_BYTES
            ? Double.POSITIVE_INFINITY
            : 1 << Math.max(0, files - RocksEngine.FILES_BEFORE_COMPACTION);
  }

  /** Slows writes gradually until compactions keep up. RocksDB's own write stall is abrupt and remains as a fallback. */
  private void giveWay(long bytes) {
    int files = filesToCompact();
    if (files > FILES_AT_EASE) {
      long pause = (files - FILES_AT_EASE) * bytes * BRAKE_NANOS / (1 << 20);
      LockSupport.parkNanos(Math.min(pause, LONGEST_BRAKE_NANOS));
    }
  }

  @Override
  public void onManyReads(Runnable listener) {
    probes.whenMany(listener);
  }

  @Override
  public void compactForReads() {
    long bytes = Math.min(fileBytes(), firstLevelBytes);
    if (probes.areEnough(filesToCompact(), bytes, directory.toFile().getUsableSpace())) {
      compactEarly(true);
    }
  }

  /** Lowers the L0 compaction trigger until the next write, or restores it. */
  private synchronized void compactEarly(boolean early) {
    compactsEarly = early;
    setOptions(MutableColumnFamilyOptions.builder()
        .setLevel0FileNumCompactionTrigger(early ? 1 : RocksEngine.FILES_BEFORE_COMPACTION).build());
  }

  private void setOptions(MutableColumnFamilyOptions options) {
    try {
      db.setOptions(options);
    } catch (RocksDBException e) {
      // They hold all the same; nobody reads that file.
      LOG.warn("RocksDB could not write its options file: {}", e.getMessage());
    }
  }

  /** In level 0. */
  int filesToCompact() {
    try {
      return Integer.parseInt(db.getProperty("rocksdb.num-files-at-level0"));
    } catch (RocksDBException e) {
      throw RocksEngine.failure("cannot read RocksDB's file count", e);
    }
  }

  @Override
  public int storedLength(byte[] key) {
    try {
      return Math.max(0, db.get(passing, key, Layout.NO_VALUE));
    } catch (RocksDBException e) {
      return 0;
    }
  }

  @Override
  public void deleteFiles(byte[] from, byte[] to) {
    try {
      db.deleteFilesInRanges(db.getDefaultColumnFamily(), List.of(from, to), false);
    } catch (RocksDBException e) {
      throw RocksEngine.failure("deleting a dropped table's files failed", e);
    }
  }

  @Override
  public long newestWrite() {
    return db.getLatestSequenceNumber();
  }

  @Override
  public boolean hasSnapshotBefore(long write) {
    long oldest = number("rocksdb.oldest-snapshot-sequence");
    return oldest != 0 && oldest < write;
  }

  long number(String property) {
    try {
      return db.getLongProperty(property);
    } catch (RocksDBException e) {
      return 0;
    }
  }

  @Override
  public long fileBytes(EngineRange range) {
    try (Slice from = new Slice(range.from()); Slice to = new Slice(range.to())) {
      return db.getApproximateSizes(List.of(new Range(from, to)), SizeApproximationFlag.INCLUDE_FILES,
          SizeApproximationFlag.INCLUDE_BLOB_FILES)[0];
    }
  }

  @Override
  public long fileBytes() {
    return number("rocksdb.total-sst-files-size") + number("rocksdb.total-blob-file-size");
  }

  @Override
  public long blobBytes() {
    return number("rocksdb.live-blob-file-size");
  }

  @Override
  public long blobGarbageBytes() {
    return number("rocksdb.live-blob-file-garbage-size");
  }

  @Override
  public long memtableBytes() {
    return number("rocksdb.cur-size-all-mem-tables");
  }

  @Override
  public long blockCacheBytes() {
    return number("rocksdb.block-cache-usage");
  }

  /** RocksDB measures ranges in whole blocks, so it may overlook the blobs that one block refers to. */
  @Override
  public long rangeErrorBytes() {
    return blobBytes() / Math.max(1, number("rocksdb.live-sst-files-size") / RocksEngine.BLOCK_BYTES);
  }

  @Override
  public void collectBlobs(BlobCollection mode) {
    double ageCutoff = switch (mode) {
      case OFF -> 0;
      case DEFAULT -> 0.25;
      case FORCED -> 1;
    };
    setOptions(MutableColumnFamilyOptions.builder().setBlobGarbageCollectionAgeCutoff(ageCutoff)
        .setBlobGarbageCollectionForceThreshold(mode == BlobCollection.FORCED ? 0.1 : 1).build());
  }

  @Override
  public Compaction newCompaction(EngineRange range) {
    return new RangeCompaction(range);
  }

  /** Includes the bottom level, whose files keep deleted data if a snapshot was open when they were written. */
  private final class RangeCompaction implements Compaction {
    private final EngineRange range;
    private final CompactRangeOptions options = new CompactRangeOptions();

    RangeCompaction(EngineRange range) {
      this.range = range;
      options.setExclusiveManualCompaction(false)
          .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
      // rocksdbjni creates the flag when it is first set. A compaction that starts without it cannot be cancelled.
      options.setCanceled(false);
    }

    @Override
    public void run() {
      try {
        db.compactRange(db.getDefaultColumnFamily(), range.from(), range.to(), options);
      } catch (RocksDBException e) {
        throw RocksEngine.failure("compacting failed", e);
      }
    }

    @Override
    public void cancel() {
      options.setCanceled(true);
    }

    @Override
    public void close() {
      options.close();
    }
  }
}
