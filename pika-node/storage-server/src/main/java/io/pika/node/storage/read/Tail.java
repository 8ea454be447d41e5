package io.pika.node.storage.read;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.table.StoredTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The indexed parts of a table's log. Committed records never change, so a segment serves every manifest and offset, whether its records
 * came from a delta or from the WAL. Thread-safe; reads of what is indexed never wait for I/O.
 */
final class Tail {
  /** Smaller segments are merged like a binary counter, so that many small writes leave few segments. */
  private static final long MERGE_BELOW_BYTES = 1 << 20;
  private static final int SWEEPS_WHEN_FOLDED = 2;
  private static final int SWEEPS_WHEN_SHORT_OF_SPACE = 5;
  private static final long INDEXING_WAIT_SECONDS = 10;

  private final BlockStore blocks;
  private final TailBudget budget;
  /** Held to change the segments. The monitor guards the map itself. */
  private final ReentrantLock indexing = new ReentrantLock();
  /** By start. They do not overlap. */
  private final NavigableMap<Long, TailSegment> segments = new TreeMap<>();

  Tail(BlockStore blocks, TailBudget budget) {
    this.blocks = blocks;
    this.budget = budget;
  }

  /** The segments from a manifest's image up to an offset, oldest first. The caller releases each. */
  List<TailSegment> acquire(StoredTable table, Manifest manifest, long to) throws StorageException {
    long from = manifest.getImage().getWalEnd();
    List<TailSegment> indexed = tryAcquire(manifest, to);
    if (indexed != null) {
      return indexed;
    }
    lock();
    try {
      for (long gap = firstGap(from); gap < to; gap = firstGap(gap)) {
        table.readRecords(manifest, gap, Math.min(to, gapEnd(gap)), this::index);
      }
      return retain(from, to);
    } finally {
      indexing.unlock();
    }
  }

  /** The same if they are indexed already, and otherwise null. */
  synchronized @Nullable List<TailSegment> tryAcquire(Manifest manifest, long to) {
    long from = manifest.getImage().getWalEnd();
    return firstGap(from) >= to ? retain(from, to) : null;
  }

  private void lock() throws StorageException {
    try {
      if (!indexing.tryLock(INDEXING_WAIT_SECONDS, TimeUnit.SECONDS)) {
        throw StorageException.unavailable("the storage server is still reading the table's recent writes");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StorageException.unavailable("the storage server is stopping");
    }
  }

  private Collection<TailSegment> segmentsFrom(long offset) {
    Map.Entry<Long, TailSegment> floor = segments.floorEntry(offset);
    return segments.tailMap(floor != null && floor.getValue().end > offset ? floor.getKey() : offset, true)
        .values();
  }

  /** The first offset from this one on that is not indexed. */
  private synchronized long firstGap(long from) {
    long reached = from;
    for (TailSegment segment : segmentsFrom(from)) {
      if (segment.start > reached) {
        break;
      }
      reached = segment.end;
    }
    return reached;
  }

  private synchronized long gapEnd(long gap) {
    return Objects.requireNonNullElse(segments.higherKey(gap), Long.MAX_VALUE);
  }

  private synchronized List<TailSegment> retain(long from, long to) {
    List<TailSegment> retained = new ArrayList<>();
    for (TailSegment segment : segmentsFrom(from)) {
      if (segment.start < to) {
        segment.retain();
        segment.idleSweeps = 0;
        retained.add(segment);
      }
    }
    return retained;
  }

  private void index(long offset, ByteBuffer records) {
    List<TailSegment> merged = smallSegmentsBefore(offset, offset + records.remaining());
    TailSegment built = new SegmentBuilder(blocks, budget).build(merged, offset, records);
    synchronized (this) {
      merged.forEach(segment -> segments.remove(segment.start));
      segments.put(built.start, built);
    }
    merged.forEach(TailSegment::release);
  }

  private synchronized List<TailSegment> smallSegmentsBefore(long offset, long end) {
    List<TailSegment> small = new ArrayList<>();
    long start = offset;
    for (TailSegment segment : segments.headMap(offset, false).descendingMap().values()) {
      if (segment.end != start
          || segment.end - segment.start >= Math.min(MERGE_BELOW_BYTES, 2 * (end - start))) {
        break;
      }
      small.addFirst(segment);
      start = segment.start;
    }
    return small;
  }

  synchronized boolean isEmpty() { return segments.isEmpty(); }

  /** Drops idle segments that an image has replaced, and other idle ones if space is short. */
  void sweep(long imageEnd) {
    removeIf(segment -> {
      int idle = ++segment.idleSweeps;
      return segment.end <= imageEnd
          ? idle >= SWEEPS_WHEN_FOLDED
          : idle >= SWEEPS_WHEN_SHORT_OF_SPACE && budget.isExhausted();
    });
  }

  void clear() {
    removeIf(segment -> true);
  }

  /** Does nothing while records are being indexed. Files are closed outside the monitor, which event loops need. */
  private void removeIf(Predicate<TailSegment> unused) {
    if (indexing.tryLock()) {
      try {
        List<TailSegment> removed;
        synchronized (this) {
          removed = segments.values().stream().filter(unused).toList();
          removed.forEach(segment -> segments.remove(segment.start));
        }
        removed.forEach(TailSegment::release);
      } finally {

        indexing.unlock();
      }
    }
  }
}
