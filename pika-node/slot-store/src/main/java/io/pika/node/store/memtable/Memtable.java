package io.pika.node.store.memtable;

import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memory.Slabs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Effects on one slot that lie over what is below: puts, deletes and deleted ranges, keyed by slot-relative keys.
 * An entry is newer than a range around it. Used under the slot's lock; a layer that is being flushed is only read.
 */
public final class Memtable {
  /** Marks a key that is deleted here; told from an empty value by identity. */
  public static final byte[] DELETED = new byte[0];

  /** Heap that a range costs beside its bytes: the tree's node, two array headers. A guess on the safe side. */
  private static final int RANGE_BYTES = 80;

  private final Slabs slabs;
  private MemtableEntries entries;
  /** All that there were when a range was deleted, the newest last: kept while that may be taken back. */
  private final List<MemtableEntries> replaced = new ArrayList<>(0);
  /** From (inclusive) to (exclusive); they neither overlap nor touch. */
  private final TreeMap<byte[], byte[]> ranges = new TreeMap<>(Layout.ORDER);
  private long rangeBytes;
  /** What {@link #takeGrowth} has told. */
  private long toldBytes;

  public Memtable(Slabs slabs) {
    this.slabs = slabs;
    this.entries = new MemtableEntries(slabs);
  }

  /**
   * What a range delete took away, to put it back.
   *
   * @param entries within the range, or all there were
   * @param ranges those that became part of the new one
   * @param from where the new range begins
   */
  public record Removed(MemtableEntries entries, boolean all, NavigableMap<byte[], byte[]> ranges,
      byte[] from) {}

  /** Is told of entries. */
  public interface Visitor {
    /** @param value may be {@link #DELETED} */
    void entry(byte[] key, byte[] value);
  }

  public boolean isEmpty() { return entries.isEmpty() && ranges.isEmpty(); }

  /** Count of entries. */
  public int size() {
    return entries.size();
  }

  /** Memory in use. It can grow by being read, when the order is asked for first. */
  public long bytes() {
    return entries.bytes() + rangeBytes;
  }

  /** How much it has grown since this was last asked. Nothing of that is taken back any more. */
  public long takeGrowth() {
    closeReplaced();
    long grown = bytes() - toldBytes;
    toldBytes += grown;
    return grown;
  }

  /** All the growth that was told. */
  public long toldBytes() {
    return toldBytes;
  }

  /** The value, or so many bytes of it at least, {@link #DELETED}, or null if this layer says nothing about the key. */
  public byte @Nullable [] get(HashedKey key, int most) {
    byte[] value = entries.get(key, most);
    if (value == null && coveredTo(key.bytes()) != null) {
      return DELETED;
    }
    return value;
  }

  /** The end of the deleted range that the key is in; null: it is in none. Entries are not looked at. */
  public byte @Nullable [] coveredTo(byte[] key) {
    if (rangeBytes == 0) {
      return null;
    }
    Map.Entry<byte[], byte[]> range = ranges.floorEntry(key);
    return range != null && Layout.ORDER.compare(key, range.getValue()) < 0 ? range.getValue() : null;
  }

  /** What it says of a range of keys, in a layer of its own, which need not be closed. */
  public Memtable part(byte[] from, byte[] to) {
    Memtable part = new Memtable(Slabs.NONE);
    part.entries = entries.part(from, to);
    Map.Entry<byte[], byte[]> around = ranges.floorEntry(from);
    byte[] first = around == null ? from : around.getKey();
    ranges.subMap(first, true, to, false).forEach(part::putRange);
    return part;
  }

  /** In the order of their keys. */
  public void forEach(Visitor visitor) {
    EntryOrder order = entries.settledOrder();
    int position = 0;
    for (int at = order.at(position); at != MemtableEntries.NONE; at = order.at(position)) {
      visitor.entry(entries.key(at), entries.value(at));
      position = order.next(position);
    }
  }

  /** Nobody may look here any more. */
  public void close() {
    closeReplaced();
    entries.close();
  }

  private void closeReplaced() {
    while (!replaced.isEmpty()) {
      replaced.removeLast().close();
    }
  }

  public MemtableEntries entries() {
    return entries;
  }

  public NavigableMap<byte[], byte[]> ranges() {
    return ranges;
  }

  /** Whether of what was in the slot before nothing is left. */
  public boolean deletesAll() {
    Map.Entry<byte[], byte[]> first = ranges.floorEntry(Layout.DATA_FROM);
    return first != null && Layout.ORDER.compare(first.getValue(), Layout.DATA_TO) >= 0;
  }

  /** @param value may be {@link #DELETED}
   * @return the entry before, {@link #DELETED} for a delete, null for none: what {@link #restore} takes */
  public byte @Nullable [] put(HashedKey key, byte[] value) {
    return entries.put(key, value);
  }

  /**
   * The same as to put, of a key that the slot does not have now. If it is deleted while it is here, nothing is left of it: there is nothing
   * below that would have to be hidden.
   */
  public byte @Nullable [] add(HashedKey key, byte[] value) {
    return entries.add(key, value);
  }

  public void restore(HashedKey key, byte @Nullable [] before) {
    if (before == null) {
      entries.remove(key);
    } else {
      entries.put(key, before);
    }
  }

  public Removed deleteRange(byte[] from, byte[] to) {
    boolean all = entries.areWithin(from, to);
    MemtableEntries removed = all ? entries : entries.part(from, to);
    if (all) {
      entries = new MemtableEntries(slabs);
      replaced.add(removed);
    } else {
      entries.removeAll(removed);
    }
    NavigableMap<byte[], byte[]> joined = takeTouching(from, to);
    byte[] low = joined.isEmpty() ? from : earlier(from, joined.firstKey());
    byte[] high = joined.isEmpty() ? to : later(to, joined.lastEntry().getValue());
    putRange(low, high);
    return new Removed(removed, all, joined, low);
  }

  public void restore(Removed removed) {
    if (removed.all()) {
      MemtableEntries since = entries;
      entries = replaced.removeLast();
      since.close();
    } else {
      entries.putAll(removed.entries());
    }
    byte[] high = ranges.remove(removed.from());
    rangeBytes -= high == null ? 0 : rangeBytes(removed.from(), high);
    removed.ranges().forEach(this::putRange);
  }

  private void putRange(byte[] low, byte[] high) {
    ranges.put(low, high);
    rangeBytes += rangeBytes(low, high);
  }

  /** Takes out the ranges that overlap or touch this one. */
  private NavigableMap<byte[], byte[]> takeTouching(byte[] from, byte[] to) {
    Map.Entry<byte[], byte[]> left = ranges.floorEntry(from);
    boolean touches = left != null && Layout.ORDER.compare(left.getValue(), from) >= 0;
    NavigableMap<byte[], byte[]> touching = ranges.subMap(touches && left != null ? left.getKey() : from,
        true, to,
        true);
    NavigableMap<byte[], byte[]> taken = new TreeMap<>(touching);
    taken.forEach((low, high) -> rangeBytes -= rangeBytes(low, high));
    touching.clear();
    return taken;
  }

  private static long rangeBytes(byte[] from, byte[] to) {
    return RANGE_BYTES + (long) from.length + to.length;
  }

  private static byte[] earlier(byte[] one, byte[] other) {
    return Layout.ORDER.compare(one, other) <= 0 ? one : other;
  }

  private static byte[] later(byte[] one, byte[] other) {
    return Layout.ORDER.compare(one, other) >= 0 ? one : other;
  }
}
