package io.pika.node.type;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Deletes many elements of a collection with few effects, so that the command stays within the record size limit. Names are taken in
 * windows. A window becomes point deletes or, if that is smaller, one range delete and a put for each element in the range that stays.
 *
 * <p>Any call may delete a range, so no walk may be open. Elements may remain readable until {@link #flush}.
 */
public final class BulkDelete {
  /** Smaller deletions of short names are not worth sorting. */
  public static final int WINDOW_NAMES = 4096;
  private static final int WINDOW_BYTES = 4 << 20;
  private static final int EFFECT_OVERHEAD_BYTES = 64;
  /** A range tombstone slows later reads, so it must replace at least 128 point deletes. */
  private static final int MIN_SAVING_BYTES = 128 * EFFECT_OVERHEAD_BYTES;

  private final Elements elements;
  private final List<byte[]> window = new ArrayList<>();
  private long windowBytes;

  public BulkDelete(Elements elements) {
    this.elements = elements;
  }

  /** Whether these names fill a window. */
  public static boolean isLarge(List<byte[]> names) {
    return names.size() >= WINDOW_NAMES || effectBytes(names) >= WINDOW_BYTES;
  }

  /** The approximate size of a point delete for each name. */
  public static long effectBytes(Iterable<byte[]> names) {
    long bytes = 0;
    for (byte[] name : names) {
      bytes += effectBytes(name);
    }
    return bytes;
  }

  public static long effectBytes(byte[] name) {
    return (long) EFFECT_OVERHEAD_BYTES + name.length;
  }

  /** Deletes the names that pass a test, and returns them in order, each once. */
  public static NavigableSet<byte[]> matching(Elements elements, List<byte[]> names, Predicate<byte[]> test) {
    NavigableSet<byte[]> sorted = new TreeSet<>(Arrays::compareUnsigned);
    names.stream().filter(test).forEach(sorted::add);
    BulkDelete bulk = new BulkDelete(elements);
    sorted.forEach(bulk::add);
    bulk.flush();
    return sorted;
  }

  /**
   * Adds an element to delete.
   *
   * @param name greater than all names added before
   */
  public void add(byte[] name) {
    window.add(name);
    windowBytes += effectBytes(name);
    if (window.size() >= WINDOW_NAMES || windowBytes >= WINDOW_BYTES) {
      flush();
    }
  }

  public void flush() {
    if (windowBytes <= MIN_SAVING_BYTES || !deleteAsRange()) {
      window.forEach(elements::delete);
    }
    window.clear();
    windowBytes = 0;
  }

  /** False if point deletes are smaller; nothing has changed then. */
  private boolean deleteAsRange() {
    byte[] from = window.getFirst();
    byte[] to = Arrays.copyOf(window.getLast(), window.getLast().length + 1);
    long budgetBytes = windowBytes - MIN_SAVING_BYTES - from.length - to.length;
    List<Map.Entry<byte[], byte[]>> kept = new ArrayList<>();
    try (ElementWalk walk = elements.walk(from, to)) {
      int next = 0;
      while (budgetBytes > 0 && walk.next()) {
        byte[] name = walk.name();
        while (Arrays.compareUnsigned(window.get(next), name) < 0) {
          next++;
        }
        if (!Arrays.equals(window.get(next), name)) {
          byte[] value = walk.value();
          kept.add(Map.entry(name, value));
          budgetBytes -= effectBytes(name) + value.length;
        }
      }
    }
    if (budgetBytes <= 0) {
      return false;
    }
    elements.deleteRange(from, to);
    kept.forEach(element -> elements.put(element.getKey(), element.getValue()));
    return true;
  }
}
