package io.pika.node.storage.read;

import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Direction;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.BloomFilter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sorted effects with all their versions, on the heap or in a mapped temporary file. Immutable. */
final class TailRun implements AutoCloseable {
  /** As an offset: after every version of a key. */
  private static final long OLDEST = 0;
  private static final long NEWEST = Long.MAX_VALUE;

  private final Spool spool;
  private final ByteBuffer entries;
  /** Where each put or point delete starts. */
  private final int[] points;
  /** Where each range delete starts. The array is an implicit interval tree: the middle of each part is its root. */
  private final int[] ranges;
  /** By root: the range in its subtree that ends last. */
  private final int[] farthest;

  /** Of the points, so that a lookup searches only the runs that have its key. */
  private final byte[] filter;

  /** Sorts both lists and copies them to the spool, which it then owns. */
  TailRun(Spool spool, List<TailEntry> pointEntries, List<TailEntry> rangeEntries) {
    this.spool = spool;
    filter = BloomFilter
        .build(pointEntries.stream().mapToInt(entry -> BloomFilter.hash(entry.key())).toArray());
    points = write(spool, pointEntries);
    ranges = write(spool, rangeEntries);
    entries = spool.content();
    farthest = new int[ranges.length];
    buildTree(0, ranges.length);
  }

  private static int[] write(Spool out, List<TailEntry> unsorted) {
    unsorted.sort(null);
    int[] starts = new int[unsorted.size()];
    for (int i = 0; i < starts.length; i++) {
      starts[i] = out.size();
      unsorted.get(i).write(out);
    }
    return starts;
  }

  /** Returns the range of [low, high) that ends last, or -1. */
  private int buildTree(int low, int high) {
    if (low == high) {
      return -1;
    }
    int root = (low + high) >>> 1;
    farthest[root] = farther(farther(root, buildTree(low, root)), buildTree(root + 1, high));
    return farthest[root];
  }

  private int farther(int known, int candidate) {
    TailEntry range = range(known);
    return candidate >= 0 && endsAfter(candidate, range.slot(), range.value()) ? candidate : known;
  }

  private boolean endsAfter(int index, int slot, ByteBuffer key) {
    TailEntry range = range(index);
    return range.slot() != slot ? range.slot() > slot : Keys.compare(range.value(), key) > 0;
  }

  int bytes() {
    return entries.limit();
  }

  void copyTo(List<TailEntry> pointEntries, List<TailEntry> rangeEntries) {
    IntStream.range(0, points.length).mapToObj(this::point).forEach(pointEntries::add);
    IntStream.range(0, ranges.length).mapToObj(this::range).forEach(rangeEntries::add);
  }

  private TailEntry point(int index) {
    return TailEntry.read(entries, points[index]);
  }

  private TailEntry range(int index) {
    return TailEntry.read(entries, ranges[index]);
  }

  /** Takes the key's {@link BloomFilter#hash}. */
  boolean mayHavePoint(int hash) {
    return BloomFilter.mayContain(filter, hash);
  }

  /** The newest put or point delete of a key before the offset. */
  @Nullable
  TailEntry find(At at, ByteBuffer key) {
    int index = search(at.slot(), key, at.walOffset());
    return index < points.length && TailEntry.compare(entries, points[index], at.slot(), key) == 0
        ? point(index)
        : null;
  }

  /** The first point with this key that is before the offset, or else the first with a greater key. */
  private int search(int slot, ByteBuffer key, long offset) {
    int low = 0;
    int high = points.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = TailEntry.compare(entries, points[middle], slot, key);
      if (order < 0 || (order == 0 && point(middle).recordOffset() >= offset)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The newest range delete before the offset that covers a key. */
  @Nullable
  TailEntry covering(At at, ByteBuffer key) {
    return covering(at, key, 0, ranges.length, null);
  }

  private @Nullable TailEntry covering(At at, ByteBuffer key, int low, int high, @Nullable TailEntry known) {
    int root = (low + high) >>> 1;
    if (low == high || !endsAfter(farthest[root], at.slot(), key)) {
      return known;
    }
    TailEntry newest = covering(at, key, low, root, known);
    if (TailEntry.compare(entries, ranges[root], at.slot(), key) > 0) {
      return newest;
    }
    TailEntry range = range(root);
    boolean covers = range.recordOffset() < at.walOffset() && endsAfter(root, at.slot(), key);
    return covering(at, key, root + 1, high, covers && range.isNewerThan(newest) ? range : newest);
  }

  Cursor cursor(At at, KeyRange range) {
    return new Cursor(at.walOffset(), search(at.slot(), range.from(), NEWEST),
        search(at.slot(), range.to(), NEWEST), range.direction());
  }

  /** Yields the newest visible version of each key of a range. */
  final class Cursor {
    private final long offset;
    private final Direction direction;
    /** The points that are left. */
    private int low;
    private int high;

    private Cursor(long offset, int low, int high, Direction direction) {
      this.offset = offset;
      this.low = low;
      this.high = high;
      this.direction = direction;
    }

    @Nullable
    TailEntry next() {
      while (low < high) {
        TailEntry newest = direction == Direction.FORWARD ? takeFirstKey() : takeLastKey();
        TailEntry visible = newest.recordOffset() < offset
            ? newest
            : find(new At(newest.slot(), offset), newest.key());
        if (visible != null) {
          return visible;
        }
      }
      return null;
    }

    private TailEntry takeFirstKey() {
      TailEntry newest = point(low++);
      if (low < high && hasKeyOf(low, newest)) {
        low = search(newest.slot(), newest.key(), OLDEST);
      }
      return newest;
    }

    private TailEntry takeLastKey() {
      TailEntry oldest = point(--high);
      if (low < high && hasKeyOf(high - 1, oldest)) {
        high = search(oldest.slot(), oldest.key(), NEWEST);
        return point(high);
      }
      return oldest;
    }

    private boolean hasKeyOf(int index, TailEntry entry) {
      return TailEntry.compare(entries, points[index], entry.slot(), entry.key()) == 0;
    }
  }

  @Override
  public void close() {
    spool.close();
  }
}
