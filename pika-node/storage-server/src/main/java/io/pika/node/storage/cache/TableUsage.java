package io.pika.node.storage.cache;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** One table's use of this server's caches and of the object store. All but {@link #hotBytes} are cumulative. Thread-safe. */
public final class TableUsage {
  static final int NO_TABLE = -1;

  final int table;
  final LongAdder hits = new LongAdder();
  final LongAdder misses = new LongAdder();
  final LongAdder gets = new LongAdder();
  final LongAdder puts = new LongAdder();
  final LongAdder lists = new LongAdder();
  final LongAdder deletes = new LongAdder();
  final LongAdder uploadedBytes = new LongAdder();
  final LongAdder downloadedBytes = new LongAdder();
  private final AtomicLong meteredWrites = new AtomicLong();
  private final AtomicLong meteredReads = new AtomicLong();
  private final LongSupplier hotBytes;

  /** For work that belongs to no table. */
  TableUsage() {
    this(NO_TABLE, () -> 0);
  }

  TableUsage(int table, LongSupplier hotBytes) {
    this.table = table;
    this.hotBytes = hotBytes;
  }

  /** PUT and LIST requests since the previous call. */
  public long takeWrites() {
    long total = puts() + lists();
    return total - meteredWrites.getAndSet(total);
  }

  /** GET requests since the previous call. */
  public long takeReads() {
    long total = gets();
    return total - meteredReads.getAndSet(total);
  }

  /** Bytes in the disk cache, including deltas and superseded packs. */
  public long hotBytes() {
    return hotBytes.getAsLong();
  }

  /** Chunks that reads found in memory or on disk. Merges and copies are not counted. */
  public long hits() {
    return hits.sum();
  }

  /** Chunks that reads had to download. */
  public long misses() {
    return misses.sum();
  }

  public long gets() {
    return gets.sum();
  }

  public long puts() {
    return puts.sum();
  }

  public long lists() {
    return lists.sum();
  }

  public long deletes() {
    return deletes.sum();
  }

  public long uploadedBytes() {
    return uploadedBytes.sum();
  }

  public long downloadedBytes() {
    return downloadedBytes.sum();
  }
}
