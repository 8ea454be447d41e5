package io.pika.node.store.slot;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.Entry;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The names of each table's heaviest keys, for people who look for them. Names only: what a key is now, and whether it is there at
 * all, is found out when somebody asks, so deletes need not be told and effects that are taken back do no harm.
 *
 * <p>A write tells of a key only when it has passed another power of two: a list that grows to a million elements is told of ten
 * times. Any thread.
 */
public final class HeavyKeys {
  /** What elements count as: their bytes are in other entries, and are not looked at here. */
  private static final long ELEMENT_BYTES = 64;
  /** Lighter ones are not of interest: a value of 64 KB, or a thousand elements. */
  static final long LEAST_BYTES = 64 << 10;
  /** Of one table. Twice as many are held for moments. */
  static final int MOST_KEYS = 1000;
  /** Longer names are left out: they would take more memory than they are worth. */
  private static final int LONGEST_NAME = 1024;

  private final Map<Integer, Heaviest> tables = new ConcurrentHashMap<>();

  /** A key that was heavy when it was written, or looked at, last. */
  public record HeavyKey(int slot, Bytes name) {}

  private static final class Heaviest {
    private final Map<HeavyKey, Long> weights = new HashMap<>();
    /** What is lighter has no place; read without the lock. */
    private volatile long floor = LEAST_BYTES;

    synchronized void add(HeavyKey key, long weight) {
      weights.put(key, weight);
      if (weights.size() >= 2 * MOST_KEYS) {
        List<HeavyKey> all = byWeight();
        floor = weights.getOrDefault(all.get(MOST_KEYS - 1), LEAST_BYTES);
        all.subList(MOST_KEYS, all.size()).forEach(weights::remove);
      }
    }

    synchronized void remove(HeavyKey key) {
      weights.remove(key);
      if (weights.size() < MOST_KEYS) {
        floor = LEAST_BYTES;
      }
    }

    synchronized List<HeavyKey> byWeight() {
      List<HeavyKey> all = new ArrayList<>(weights.keySet());
      all.sort(Comparator.comparingLong((HeavyKey key) -> weights.getOrDefault(key, 0L)).reversed());
      return all;
    }
  }

  /** Under the slot's lock, a hot path: an entry is written in place of another one, or of none. */
  public void written(SlotState slot, byte[] key, byte @Nullable [] before, byte[] after) {
    long weight = weight(after);
    if (weight >= LEAST_BYTES
        && (before == null
            || Long.numberOfLeadingZeros(weight(before)) > Long.numberOfLeadingZeros(weight))) {
      note(slot.table(), slot.slot(), key, weight);
    }
  }

  private static long weight(byte[] entry) {
    return Layout.isCollection(entry) ? weight(entry[0], Layout.sizeOf(entry)) : entry.length;
  }

  private static long weight(byte type, long size) {
    return Entry.isPaged(type) ? size : size * ELEMENT_BYTES;
  }

  /** A key as it is now. False: it is not heavy. */
  public boolean found(int table, int slot, byte[] key, Entry entry) {
    long weight = !entry.isCollection()
        ? entry.value().length
        : weight(entry.type(), entry.head().size());
    if (weight < LEAST_BYTES) {
      return false;
    }
    note(table, slot, key, weight);
    return true;
  }

  private void note(int table, int slot, byte[] key, long weight) {
    Heaviest heaviest = tables.computeIfAbsent(table, id -> new Heaviest());
    if (weight >= heaviest.floor && key.length <= LONGEST_NAME) {
      heaviest.add(new HeavyKey(slot, Bytes.of(key)), weight);
    }
  }

  /** The heaviest first, as far as is known. */
  public List<HeavyKey> of(int table) {
    Heaviest heaviest = tables.get(table);
    return heaviest == null ? List.of() : heaviest.byWeight();
  }

  /** It is not there any more, not heavy, or not led here. */
  public void forget(int table, HeavyKey key) {
    Heaviest heaviest = tables.get(table);
    if (heaviest != null) {
      heaviest.remove(key);
    }
  }

  public void forgetTable(int table) {
    tables.remove(table);
  }
}
