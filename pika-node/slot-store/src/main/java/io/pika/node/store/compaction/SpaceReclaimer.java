package io.pika.node.store.compaction;

import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.engine.EngineMaintenance;
import io.pika.node.store.engine.EngineMaintenance.BlobCollection;
import io.pika.node.store.engine.EngineRange;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Frees the disk space that RocksDB and the log would keep until more is written. The compactor's thread runs it once per flush interval.
 *
 * <ol>
 * <li>After a burst of writes it flushes the store, which trims the log and hands the last deletes to RocksDB.
 * <li>It compacts a table when about a quarter of its files is garbage, for at most a tenth of the time.
 * <li>It forces blob garbage collection while a quarter of the blob files is garbage. Left on, every compaction would rewrite its blobs.
 * </ol>
 */
public final class SpaceReclaimer {
  private static final long MAX_IGNORED_BYTES = 8 << 20;
  private static final int GARBAGE_SHARE = 4;
  private static final int REST_PER_WORK = 9;
  /** A burst is over when the last interval added less than this share of the log since the last checkpoint. */
  private static final int QUIET_SHARE = 16;

  private final Checkpoints checkpoints;
  private final Compactor compactor;
  private final EngineMaintenance maintenance;
  /** Less garbage than this is left to RocksDB. */
  private final long minBytes;
  /** Estimated bytes by table. Any thread adds to it. */
  private final Map<Integer, Long> garbage = new ConcurrentHashMap<>();
  private long lastLogEnd;
  private long checkpointLogEnd;
  private long restsUntilNanos = System.nanoTime();
  private BlobCollection blobCollection = BlobCollection.DEFAULT;

  /** The store's log position, its size on disk, and the flush that trims the log. */
  public record Checkpoints(LongSupplier logEnd, LongSupplier diskBytes, Runnable flush) {}

  public SpaceReclaimer(Checkpoints checkpoints, Compactor compactor, EngineMaintenance maintenance,
      StoreOptions options) {
    this.checkpoints = checkpoints;
    this.compactor = compactor;
    this.maintenance = maintenance;
    this.minBytes = Math.min(options.deadBytes() / 8, MAX_IGNORED_BYTES);
  }

  public void addGarbage(int table, long bytes) {
    garbage.merge(table, bytes, Long::sum);
  }

  /** RocksDB cannot tell the blob bytes of a key range, so a dropped table that may own blobs is compacted whatever its apparent size. */
  public void droppedWithBlobs(int table, long fileBytes) {
    addGarbage(table, Math.max(minBytes, fileBytes));
  }

  void run() throws InterruptedException {
    checkpointAfterBurst();
    if (System.nanoTime() - restsUntilNanos >= 0) {
      compact();
    }
    long dead = maintenance.blobGarbageBytes();
    collectBlobs(dead >= Math.max(minBytes, maintenance.blobBytes() / GARBAGE_SHARE)
        ? BlobCollection.FORCED
        : BlobCollection.DEFAULT);
  }

  private void checkpointAfterBurst() {
    long end = checkpoints.logEnd.getAsLong();
    long recent = end - lastLogEnd;
    long burst = end - checkpointLogEnd;
    lastLogEnd = end;
    // Deletes take little room in the log, so a short burst counts too.
    boolean ended = burst >= minBytes / 256 && recent <= Math.min(minBytes, burst / QUIET_SHARE);
    if (ended && checkpoints.diskBytes.getAsLong() >= 2 * minBytes) {
      checkpointLogEnd = end;
      checkpoints.flush.run();
    }
  }

  private void compact() throws InterruptedException {
    long overlooked = maintenance.rangeErrorBytes();
    List<EngineRange> ranges = new ArrayList<>(compactor.takePending(minBytes - overlooked));
    for (int table : List.copyOf(garbage.keySet())) {
      EngineRange range = new EngineRange(Layout.tableFrom(table), Layout.tableFrom(table + 1));
      long bytes = garbage.getOrDefault(table, 0L);
      if (bytes >= minBytes && bytes >= maintenance.fileBytes(range) / GARBAGE_SHARE) {
        garbage.remove(table);
        ranges.add(range);
      }
    }
    if (!ranges.isEmpty()) {
      // This compaction only has to find the garbage.
      collectBlobs(BlobCollection.OFF);
      long workNanos = compactor.compactNow(ranges);
      restsUntilNanos = System.nanoTime() + REST_PER_WORK * workNanos;
    }
  }

  public void forget(int table) {
    garbage.remove(table);
  }

  private void collectBlobs(BlobCollection wanted) {
    if (wanted != blobCollection) {
      blobCollection = wanted;
      maintenance.collectBlobs(wanted);
    }
  }
}
