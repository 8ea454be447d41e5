package io.pika.node.store.cache;

import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.memtable.MemtableCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All keys that RocksDB has of a slot from one key to another, with their values, one behind the other in one array: the
 * collector sees few objects. Never changes. Under the slot's lock, but for {@link #evict}.
 */
public final class CachedRange extends RangeCacheEntry {
  /** Heap of its objects, and of those that lead here. */
  private static final int OVERHEAD_BYTES = 400;

  private final byte[] from;
  private final byte[] to;
  private final int size;
  private final int bytes;
  private @Nullable Packed packed;
  private int earned;

  /** Key i lies from {@code ends[2 * i]} to {@code ends[2 * i + 1]}, and then its value to {@code ends[2 * i + 2]}. */
  private record Packed(byte[] bytes, int[] ends) {}

  /**
   * Slot-relative keys.
   *
   * @param to exclusive
   * @param keys in order, within the range
   */
  CachedRange(byte[] from, byte[] to, List<byte[]> keys, List<byte[]> values) {
    this.from = from;
    this.to = to;
    this.size = keys.size();
    int[] ends = new int[2 * size + 1];
    for (int i = 0; i < size; i++) {
      ends[2 * i + 1] = ends[2 * i] + keys.get(i).length;
      ends[2 * i + 2] = ends[2 * i + 1] + values.get(i).length;
    }
    byte[] all = new byte[ends[2 * size]];
    for (int i = 0; i < size; i++) {
      System.arraycopy(keys.get(i), 0, all, ends[2 * i], keys.get(i).length);
      System.arraycopy(values.get(i), 0, all, ends[2 * i + 1], values.get(i).length);
    }
    this.packed = new Packed(all, ends);
    this.bytes = OVERHEAD_BYTES + from.length + to.length + all.length + ends.length * Integer.BYTES;
  }

  /**
   * What it is when RocksDB has a layer too, which deletes no range in it.
   *
   * @param mostOfValue so many bytes of each value are enough
   * @return null: its keys and values would have more than the most bytes
   */
  @Nullable
  CachedRange with(Memtable layer, int mostOfValue, int mostBytes) {
    Reader before = read();
    MemtableCursor walk = new MemtableCursor(layer, from, to);
    byte[] changed = walk.ceiling(from);
    if (before == null || changed == null) {
      return this;
    }
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    int place = 0;
    long total = 0;
    while (place < size || changed != null) {
      int count = keys.size();
      int order = changed == null ? -1 : place == size ? 1 : before.compare(place, changed);
      if (order < 0 || changed == null) {
        keys.add(before.key(place));
        values.add(before.value(place));
      } else {
        byte[] value = walk.value(changed);
        if (value != null && value != Memtable.DELETED) {
          keys.add(changed);
          values.add(value.length <= mostOfValue ? value : Arrays.copyOf(value, mostOfValue));
        }
        changed = walk.higher(changed);
      }
      place += order <= 0 ? 1 : 0;
      total += keys.size() == count
          ? 0
          : 2L * Integer.BYTES + keys.getLast().length + values.getLast().length;
      if (total > mostBytes) {
        return null;
      }
    }
    return new CachedRange(from, to, keys, values);
  }

  public byte[] from() {
    return from;
  }

  public byte[] to() {
    return to;
  }

  public int size() {
    return size;
  }

  /** Returns the credit for one use, or 0 once the range has earned the maximum. */
  int earn(int credit, int max) {
    int granted = Math.min(credit, max - earned);
    earned += granted;
    return granted;
  }

  @Override
  long bytes() {
    return bytes;
  }

  /** It has to make room: any thread. Who reads it at that moment has a {@link Reader}. */
  @Override
  void evict() {
    packed = null;
  }

  @Override
  boolean isEvicted() { return packed == null; }

  /** Null: it had to make room. */
  @Nullable
  Reader read() {
    Packed kept = packed;
    if (kept == null) {
      return null;
    }
    markUsed();
    return new Reader(this, kept.bytes, kept.ends);
  }

  /** Reads the range, also when it has to make room meanwhile. */
  public record Reader(CachedRange range, byte[] bytes, int[] ends) {
    /** The place of the first key at or after this one; the size if there is none. */
    public int ceiling(byte[] key) {
      int low = 0;
      int high = range.size;
      while (low < high) {
        int middle = low + high >>> 1;
        if (compare(middle, key) < 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    int compare(int place, byte[] key) {
      return Arrays.compareUnsigned(bytes, ends[2 * place], ends[2 * place + 1], key, 0, key.length);
    }

    /** Of a key within the range; null: RocksDB does not have it. */
    public byte @Nullable [] value(byte[] key) {
      int place = ceiling(key);
      return place < range.size && compare(place, key) == 0 ? value(place) : null;
    }

    public byte[] key(int place) {
      return Arrays.copyOfRange(bytes, ends[2 * place], ends[2 * place + 1]);
    }

    public byte[] value(int place) {
      return Arrays.copyOfRange(bytes, ends[2 * place + 1], ends[2 * place + 2]);
    }
  }
}
