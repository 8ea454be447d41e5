package io.pika.node.storage.cache;

import io.pika.node.storage.cache.CacheFile.Extent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the files of the disk cache hold, and which of them go first. Whole files are evicted from a segmented LRU: uploads and scans enter
 * on probation, and lookups join the hot set. Thread-safe; it touches no file, because heartbeats need its monitor on a stalled disk too.
 */
final class CacheIndex {
  private static final int MIN_FILE_BYTES = 256 << 10;
  private static final int MAX_FILE_BYTES = 64 << 20;
  /** A cache has room for at least this many full files, unless those are of the smallest size. */
  private static final int MIN_FILES = 256;
  private static final int BYTES_PER_SLOT = MAX_FILE_BYTES / CacheFile.MAX_SLOTS;
  private static final int FILE_SYSTEM_BLOCK_BYTES = 4 << 10;
  private static final int FILE_HEAP_BYTES = 320;
  private static final int OBJECT_HEAP_BYTES = 136;
  private static final int EXTENT_HEAP_BYTES = 24;
  private static final int MIN_PAGE_BYTES = 32 << 10;
  private static final int MAX_PAGE_BYTES = 1 << 20;

  /** Downloads that share a file. A table's objects have one prefix, so its drop leaves nothing in the files of others. */
  record Lane(int table, String prefix, boolean isHot) {}

  /** An extent and its file. */
  record Place(Segment segment, Extent extent) {}

  /** Room for an extent that is being written. */
  record Reservation(Segment segment, int slot, Extent extent) {}

  /** The state of a file. Only the index changes it. */
  static final class Segment {
    final CacheFile file;
    private final List<ObjectExtents> objects = new ArrayList<>();
    /** Null once no more is appended. */
    private @Nullable Lane lane;
    private int usedSlots;
    /** Including the extents that are being written. */
    private int fileBytes;
    private int liveBytes;
    /** Of evicted objects and failed writes. */
    private int deadBytes;
    private boolean isHot;
    private boolean isRemoved;

    private Segment(CacheFile file) {
      this.file = file;
    }
  }

  private final long capacityBytes;
  private final long maxHeapBytes;
  private final Consumer<String> obsolete;
  private final Map<Long, ObjectExtents> objects = new HashMap<>();
  private final Map<Lane, Segment> lanes = new HashMap<>();
  private final Map<Integer, Long> bytesByTable = new HashMap<>();
  private final List<Extent> writing = new ArrayList<>();
  private final SequencedSet<Segment> probation = new LinkedHashSet<>();
  private final SequencedSet<Segment> hot = new LinkedHashSet<>();
  /** Of files, including temporary ones. */
  private long usedBytes;
  private long hotBytes;
  private long heapBytes;

  /** @param obsolete receives the names of the files to delete, under the monitor */
  CacheIndex(long capacityBytes, long maxHeapBytes, Consumer<String> obsolete) {
    this.capacityBytes = capacityBytes;
    this.maxHeapBytes = maxHeapBytes;
    this.obsolete = obsolete;
  }

  /** The most bytes of extents in one file. */
  int maxFileBytes() {
    return Math.clamp(capacityBytes / MIN_FILES, MIN_FILE_BYTES, MAX_FILE_BYTES);
  }

  /** The size of extents at which a full cache needs at most half of the index's heap for them; 1 if any block is large enough. */
  int pageBytes() {
    long bytes = capacityBytes / Math.max(1, maxHeapBytes / 2 / EXTENT_HEAP_BYTES);
    return bytes < MIN_PAGE_BYTES / 2
        ? 1
        : Math.clamp(Long.highestOneBit(2 * bytes - 1), MIN_PAGE_BYTES, MAX_PAGE_BYTES);
  }

  /** Finds the extent with that byte, and counts a use of its file. */
  synchronized @Nullable Place touch(long object, long offset, Access access) {
    Place place = overlapping(object, offset, offset + 1);
    if (place != null && access.fillsCache()) {
      if (access == Access.POINT) {
        promote(place.segment());
      } else {
        renew(place.segment());
      }
    }
    return place;
  }

  /** The first extent with a byte in [from, to). */
  synchronized @Nullable Place overlapping(long object, long from, long to) {
    ObjectExtents extents = objects.get(object);
    if (extents == null) {
      return null;
    }
    int index = extents.search(from);
    Extent found = index < extents.count() ? extents.extent(index) : null;
    return found != null && found.offset() < to ? new Place(extents.segment(index), found) : null;
  }

  private void promote(Segment segment) {
    if (!segment.isHot) {
      probation.remove(segment);
      segment.isHot = true;
      hotBytes += charge(segment.fileBytes);
    }
    renew(segment);
  }

  /** The hot set leaves a quarter of the cache to new data and temporary files. */
  private void renew(Segment segment) {
    (segment.isHot ? hot : probation).addLast(segment);
    while (hotBytes > capacityBytes / 4 * 3 || hot.size() > maxHeapBytes / 2 / FILE_HEAP_BYTES) {
      Segment oldest = hot.removeFirst();
      oldest.isHot = false;
      hotBytes -= charge(oldest.fileBytes);
      probation.addLast(oldest);
    }
  }

  /**
   * Null if there is no room, or if another thread caches some of these bytes. The caller ends a reservation with {@link #commit} or
   * {@link #abort}.
   *
   * @param wanted its position is ignored
   * @param lane null for a file of its own
   * @param newFile names a file with that many slots
   */
  synchronized @Nullable Reservation reserve(Extent wanted, Access access, @Nullable Lane lane,
      IntFunction<CacheFile> newFile) {
    if (isTaken(wanted)) {
      return null;
    }
    Segment open = lane == null ? null : withRoom(lane, wanted.length());
    Segment segment = open != null
        ? open
        : new Segment(newFile.apply(lane == null ? 1 : maxFileBytes() / BYTES_PER_SLOT));
    int position = Math.max(segment.fileBytes, segment.file.firstPosition());
    long growth = charge(position + wanted.length()) - charge(segment.fileBytes);
    if (open != null) {
      renew(open);
    }
    usedBytes += growth;
    shrink(probation);
    if (access.isHot()) {
      shrink(hot);
    }
    if (isOverfull() || segment.isRemoved) {
      usedBytes -= growth;
      return segment.isRemoved ? reserve(wanted, access, lane, newFile) : null;
    }
    heapBytes += open == null ? FILE_HEAP_BYTES : 0;
    if (lane != null) {
      segment.lane = lane;
      lanes.put(lane, segment);
    }
    segment.fileBytes = position + wanted.length();
    hotBytes += segment.isHot ? growth : 0;
    if (access.isHot()) {
      promote(segment);
    } else {
      renew(segment);
    }
    Extent extent = new Extent(wanted.object(), wanted.offset(), wanted.length(), position);
    writing.add(extent);
    return new Reservation(segment, segment.usedSlots++, extent);
  }

  private boolean isTaken(Extent wanted) {
    return overlapping(wanted.object(), wanted.offset(), wanted.end()) != null
        || writing.stream().anyMatch(other -> other.object() == wanted.object()
            && other.offset() < wanted.end() && wanted.offset() < other.end());
  }

  private @Nullable Segment withRoom(Lane lane, int length) {
    Segment open = lanes.get(lane);
    if (open != null && (open.usedSlots == open.file.slots()
        || open.fileBytes - open.file.firstPosition() + length > maxFileBytes())) {
      seal(open);
      return null;
    }
    return open;
  }

  private void seal(Segment segment) {
    if (segment.lane != null) {
      lanes.remove(segment.lane);
      segment.lane = null;
    }
  }

  synchronized void commit(Reservation written) {
    if (end(written)) {
      add(written.segment(), written.extent());
      removeIfMostlyDead(written.segment());
    }
  }

  synchronized void abort(Reservation failed) {
    if (end(failed)) {
      seal(failed.segment());
      failed.segment().deadBytes += failed.extent().length();
      removeIfMostlyDead(failed.segment());
    }
  }

  /** False if the file was evicted meanwhile. The write may have created it again. */
  private boolean end(Reservation reservation) {
    writing.remove(reservation.extent());
    if (reservation.segment().isRemoved) {
      obsolete.accept(reservation.segment().file.name());
    }
    return !reservation.segment().isRemoved;
  }

  /** Adds a file of an earlier process as the next to be evicted, because its objects may have been deleted since. */
  synchronized void recover(CacheFile.Contents found) {
    Segment segment = new Segment(found.file());
    segment.fileBytes = found.fileBytes();
    usedBytes += charge(segment.fileBytes);
    heapBytes += FILE_HEAP_BYTES;
    probation.addFirst(segment);
    found.extents().reversed().forEach(extent -> add(segment, extent));
    removeIfMostlyDead(segment);
    shrink(probation);
  }

  private void add(Segment segment, Extent extent) {
    if (overlapping(extent.object(), extent.offset(), extent.end()) != null) {
      segment.deadBytes += extent.length();
      return;
    }
    ObjectExtents extents = objects.computeIfAbsent(extent.object(), ObjectExtents::new);
    heapBytes += EXTENT_HEAP_BYTES + (extents.count() == 0 ? OBJECT_HEAP_BYTES : 0);
    extents.add(segment, extent);
    segment.objects.add(extents);
    addLive(segment, extent.length());
  }

  private void addLive(Segment segment, int bytes) {
    segment.liveBytes += bytes;
    bytesByTable.merge(segment.file.table(), (long) bytes, Long::sum);
    bytesByTable.remove(segment.file.table(), 0L);
  }

  /** Counts the growth of temporary files, which is never refused. */
  synchronized void chargeTemporary(long bytes) {
    usedBytes += bytes;
    shrink(probation);
    shrink(hot);
  }

  private void shrink(SequencedSet<Segment> queue) {
    while (!queue.isEmpty() && isOverfull()) {
      remove(queue.getFirst());
    }
  }

  private boolean isOverfull() { return usedBytes > capacityBytes || heapBytes > maxHeapBytes; }

  synchronized void evictOldest(long bytes) {
    long targetBytes = usedBytes - bytes;
    while (usedBytes > targetBytes && !(probation.isEmpty() && hot.isEmpty())) {
      remove(probation.isEmpty() ? hot.getFirst() : probation.getFirst());
    }
  }

  synchronized void evict(long object) {
    ObjectExtents extents = objects.get(object);
    if (extents == null) {
      return;
    }
    Set<Segment> segments = new LinkedHashSet<>();
    for (int index = 0; index < extents.count(); index++) {
      Segment segment = extents.segment(index);
      int length = extents.extent(index).length();
      addLive(segment, -length);
      segment.deadBytes += length;
      segments.add(segment);
    }
    extents.clear();
    forgetIfEmpty(extents);
    segments.forEach(this::removeIfMostlyDead);
  }

  /** A few hot blocks would otherwise keep a file of deleted objects for good. */
  private void removeIfMostlyDead(Segment segment) {
    if (segment.liveBytes == 0 || segment.deadBytes > segment.liveBytes) {
      remove(segment);
    }
  }

  synchronized void remove(Segment segment) {
    if (segment.isRemoved) {
      return;
    }
    segment.isRemoved = true;
    seal(segment);
    for (ObjectExtents extents : segment.objects) {
      extents.removeAllIn(segment);
      forgetIfEmpty(extents);
    }
    addLive(segment, -segment.liveBytes);
    (segment.isHot ? hot : probation).remove(segment);
    hotBytes -= segment.isHot ? charge(segment.fileBytes) : 0;
    usedBytes -= charge(segment.fileBytes);
    heapBytes -= FILE_HEAP_BYTES + (long) segment.objects.size() * EXTENT_HEAP_BYTES;
    obsolete.accept(segment.file.name());
  }

  private void forgetIfEmpty(ObjectExtents extents) {
    if (extents.count() == 0 && objects.remove(extents.object, extents)) {
      heapBytes -= OBJECT_HEAP_BYTES;
    }
  }

  private static long charge(int fileBytes) {
    return (long) Math.ceilDiv(fileBytes, FILE_SYSTEM_BLOCK_BYTES) * FILE_SYSTEM_BLOCK_BYTES;
  }

  synchronized long usedBytes() {
    return usedBytes;
  }

  synchronized long bytesOf(int table) {
    return bytesByTable.getOrDefault(table, 0L);
  }

  /** An estimate. */
  synchronized long heapBytes() {
    return heapBytes;
  }
}
