package io.pika.node.storage.cache;

import io.pika.node.storage.cache.CacheFile.Extent;
import io.pika.node.storage.cache.CacheIndex.Segment;
import java.util.Arrays;

/** The cached extents of one object, by offset. They do not overlap. A large cache has millions, so they are kept in arrays. */
final class ObjectExtents {
  private static final int FIELDS = 3;

  final long object;
  private Segment[] segments = {};
  /** The offset, length and position of each extent. */
  private int[] fields = {};

  ObjectExtents(long object) {
    this.object = object;
  }

  int count() {
    return segments.length;
  }

  Segment segment(int index) {
    return segments[index];
  }

  Extent extent(int index) {
    int at = index * FIELDS;
    return new Extent(object, fields[at], fields[at + 1], fields[at + 2]);
  }

  /** The index of the first extent that ends after an offset, or the count. */
  int search(long offset) {
    int low = 0;
    int high = count();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (fields[middle * FIELDS] + fields[middle * FIELDS + 1] <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  void add(Segment segment, Extent extent) {
    int index = search(extent.offset());
    int later = count() - index;
    int at = index * FIELDS;
    segments = Arrays.copyOf(segments, count() + 1);
    fields = Arrays.copyOf(fields, count() * FIELDS);
    System.arraycopy(segments, index, segments, index + 1, later);
    System.arraycopy(fields, at, fields, at + FIELDS, later * FIELDS);
    segments[index] = segment;
    fields[at] = extent.offset();
    fields[at + 1] = extent.length();
    fields[at + 2] = extent.position();
  }

  void removeAllIn(Segment segment) {
    int kept = 0;
    for (int index = 0; index < count(); index++) {
      if (!segments[index].equals(segment)) {
        segments[kept] = segments[index];
        System.arraycopy(fields, index * FIELDS, fields, kept * FIELDS, FIELDS);
        kept++;
      }
    }
    truncate(kept);
  }

  void clear() {
    truncate(0);
  }

  private void truncate(int count) {
    if (count < count()) {
      segments = Arrays.copyOf(segments, count);
      fields = Arrays.copyOf(fields, count * FIELDS);
    }
  }
}
