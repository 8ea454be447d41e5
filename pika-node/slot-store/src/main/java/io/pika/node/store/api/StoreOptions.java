package io.pika.node.store.api;

import io.pika.core.settings.NodeMemory;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogOptions;
import java.time.Duration;

/**
 * @param tierBytes bound of the effects in memory that are not in RocksDB yet; flushing begins when three quarters are in use
 * @param readBytes bound of what is kept of what RocksDB has, for look-ups; zero: nothing is kept
 * @param lentBytes so much more for the same, as long as its owner has no use for it; see {@code MemoryLoan}
 * @param blockCacheBytes RocksDB's cache of blocks, indexes and filters
 * @param memtableBytes one RocksDB memtable; there are up to three
 * @param openFiles bound of RocksDB's open files
 * @param flushInterval deleted ranges are in RocksDB's hands after about this time at the latest, other effects after ten times as long;
 *     zero: only by size
 * @param stallDeadline how long RocksDB may take nothing before writers who need room in the tier are refused
 * @param logRetainBytes about as much recovery has to read at most: effects go to RocksDB, and RocksDB is flushed, each when the
 *     log has gone on by half of it
 */
public record StoreOptions(LogOptions log, long tierBytes, long readBytes, long lentBytes,
    long blockCacheBytes, long memtableBytes, int openFiles, Duration flushInterval, Duration stallDeadline,
    long logRetainBytes) {
  public static final int MEMTABLES = 3;
  /**
   * With less log, data that fits into the write tier goes to RocksDB before the tier is full, and each key more often. A crash at full load is
   * recovered in some five seconds for each gigabyte.
   */
  private static final int LOG_PER_TIER = 4;

  private static final long LEAST_TIER_IN_SLABS = 64L << 20;
  private static final long MAX_MEMTABLE_BYTES = 256L << 20;
  private static final long COMPUTE_SEGMENT_BYTES = 16 << 20;
  private static final long MAX_COMPUTE_LOG_BYTES = 128 << 20;
  private static final Duration COMPUTE_FLUSH_INTERVAL = Duration.ofSeconds(3);
  private static final int LEAST_FILES = 16;
  /**
   * Of memory for data. A file holds up to 64 MB, so all stay open of data that is some hundred times as large; one that is open takes some kilobytes. To open one for a
   * look-up takes many times as long as the look-up.
   */
  private static final long BYTES_FOR_A_FILE = 64 << 10;

  public static final StoreOptions DEFAULT = new StoreOptions(LogOptions.DEFAULT, 128L << 20, 224L << 20, 0,
      64L << 20,
      32L << 20, 512, Duration.ofSeconds(30), Duration.ofSeconds(30), 1024L << 20);

  public StoreOptions {
    if (tierBytes < 4 || readBytes < 0 || lentBytes < 0 || blockCacheBytes < 0 || memtableBytes < 1
        || openFiles < LEAST_FILES
        || logRetainBytes < 1) {
      throw new IllegalArgumentException("a bound of the store is too small");
    }
    if (flushInterval.isNegative() || stallDeadline.isNegative()) {
      throw new IllegalArgumentException("a duration of the store is negative");
    }
  }

  /**
   * Shares a node's memory for data out: of twelve parts four to the read tier, which mostly has a loan too, three to RocksDB's memtables, five to its
   * block cache. There the indexes and filters of data several times as large find room: where they do not, a look-up takes twice as long. What memtables would
   * have no use for goes to the read tier.
   *
   * @param bytes outside of the heap
   * @param heapBytes of which the write tier may take three tenths
   * @param lentBytes for the read tier, on loan
   * @param processFiles that may be open at once; RocksDB gets a quarter at most
   */
  public StoreOptions withMemory(long bytes, long heapBytes, long lentBytes, long processFiles) {
    long memtable = Math.min(bytes / 12, MAX_MEMTABLE_BYTES);
    long blockCache = bytes / 12 * 5;
    long tier = heapBytes / 10 * 3;
    int files = Math.clamp(Math.min(bytes / BYTES_FOR_A_FILE, processFiles / 4), LEAST_FILES,
        Integer.MAX_VALUE);
    return new StoreOptions(log, tier, bytes - MEMTABLES * memtable - blockCache, lentBytes, blockCache,
        memtable, files, flushInterval, stallDeadline, Math.max(logRetainBytes, LOG_PER_TIER * tier));
  }

  /**
   * The options of a compute node, where {@link #blockCacheBytes} bounds the page cache on the heap. The page, range and row caches
   * share {@code cacheBytes}, as far as the process has the memory. Flushes are frequent, because they write nothing and move the pin.
   */
  public static StoreOptions forCompute(NodeMemory memory, long cacheBytes) {
    long tier = Math.min(memory.heapBytes() / 5, cacheBytes / 2);
    long pages = Math.min(memory.heapBytes() / 4, cacheBytes / 3);
    long rows = Math.max(0, cacheBytes - pages - tier / 3);
    long ownRows = Math.min(rows, memory.dataBytes());
    return new StoreOptions(new LogOptions(FsyncMode.NO, COMPUTE_SEGMENT_BYTES, false), tier, ownRows,
        Math.min(rows - ownRows, memory.lentBytes()), pages, DEFAULT.memtableBytes, DEFAULT.openFiles,
        COMPUTE_FLUSH_INTERVAL,
        DEFAULT.stallDeadline, Math.min(cacheBytes / 2, MAX_COMPUTE_LOG_BYTES));
  }

  /**
   * The options of a standalone server's compute node. The other roles need most of the heap and of the memory beside it, so the row cache
   * borrows the larger part of {@code cacheBytes}, while the process leaves it idle.
   */
  public static StoreOptions forStandalone(NodeMemory memory, long cacheBytes) {
    long ownBytes = Math.min(cacheBytes, memory.heapBytes() / 8 * 3);
    StoreOptions own = forCompute(memory, ownBytes);
    return new StoreOptions(own.log, own.tierBytes, own.readBytes,
        Math.min(own.lentBytes + cacheBytes - ownBytes, memory.lentBytes()),
        own.blockCacheBytes, own.memtableBytes, own.openFiles, own.flushInterval, own.stallDeadline,
        own.logRetainBytes);
  }

  public StoreOptions withLog(LogOptions newLog) {
    return new StoreOptions(newLog, tierBytes, readBytes, lentBytes, blockCacheBytes, memtableBytes,
        openFiles,
        flushInterval,
        stallDeadline, logRetainBytes);
  }

  /** Flushing begins when this much waits. What is left is for writers while it goes on. */
  public long flushBytes() {
    return tierBytes - tierBytes / 4;
  }

  /** Who would write when this much is there waits: a round may be there twice, in memory and in RocksDB. */
  public long writersBytes() {
    return tierBytes - roundBytes();
  }

  /** The last of {@link #writersBytes}, which they get slowly. */
  public long reserveBytes() {
    return roundBytes() / 4;
  }

  /** What goes to RocksDB in a round, and that of one slot more. */
  public long roundBytes() {
    return tierBytes / 8;
  }

  /** A slot with this much is flushed, however full the tier is: it goes in one piece. */
  public long largeSlotBytes() {
    return tierBytes / 4;
  }

  /**
   * Of the heap, for the {@code Slabs} of the tier. Large values lie beside them: when those take the place of small ones, both are there for a while, for
   * which a small heap has no room.
   */
  public long slabBytes() {
    return tierBytes < LEAST_TIER_IN_SLABS ? tierBytes / 4 : writersBytes();
  }

  /** Of the heap, for neighbouring keys of RocksDB: a third of what effects may take. */
  public long rangeBytes() {
    return tierBytes / 3;
  }

  /** Of the heap, for filters of what RocksDB may have: two bytes a key. */
  public long storedKeysBytes() {
    return tierBytes / 8;
  }

  /** So far the log goes on before effects must be in RocksDB, and so far again before RocksDB is flushed. */
  public long logLagBytes() {
    return Math.max(1, logRetainBytes / 2);
  }

  /** Deleted ranges are compacted when they take this much together. */
  public long deadBytes() {
    return 2 * memtableBytes;
  }
}
