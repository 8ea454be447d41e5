package io.pika.node.engine.eviction;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.generic.KeySize;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Walks over a table's keys in circles, a page at a time, and learns their mean size. Sequential pages cost far fewer reads than random
 * samples, above all from a storage server. Not thread-safe.
 */
final class KeySweep {
  private static final int PAGE_KEYS = 256;
  private static final double SETTLED_CHANGE = 0.05;

  private final SlotExecutor executor;
  private final int table;
  private int slotIndex;
  private byte[] from = new byte[0];
  private long keys;
  private long bytes;
  /** Of the last complete circle; 0 before it. */
  private double meanBytes;
  private boolean unsettled;

  /** A live key, without its value. */
  record Seen(int slot, Bytes key, long expireAtMs) {}

  private record Page(List<Seen> seen, long bytes, Optional<Bytes> next) {}

  KeySweep(SlotExecutor executor, int table) {
    this.executor = executor;
    this.table = table;
  }

  /** Throws as {@code SingleSlotRunner} does. */
  List<Seen> next(List<Integer> slots) {
    slotIndex %= slots.size();
    int slot = slots.get(slotIndex);
    Page page = executor.oneSlot().runIgnoringLock(table, slot, executor.leadership().epoch(table, slot),
        (_, space) -> read(space));
    keys += page.seen.size();
    bytes += page.bytes;
    from = page.next.orElse(Bytes.EMPTY).array();
    if (page.next.isEmpty() && ++slotIndex == slots.size()) {
      double measured = keys == 0 ? meanBytes : (double) bytes / keys;
      unsettled = hasCircled() && Math.abs(measured - meanBytes) > SETTLED_CHANGE * meanBytes;
      meanBytes = measured;
      keys = 0;
      bytes = 0;
    }
    return page.seen;
  }

  private Page read(KeySpace space) {
    Map<Bytes, Entry> entries = new LinkedHashMap<>();
    long[] valueBytes = {0};
    byte[] next = space.walk(new KeyRange(from, null, KeyRange.Order.UP), PAGE_KEYS, (key, entry) -> {
      if (valueBytes[0] > 1 << 20) {
        return false;
      }
      valueBytes[0] += entry.value().length;
      entries.put(Bytes.of(key), entry);
      return true;
    });
    List<Seen> seen = new ArrayList<>(entries.size());
    SequencedMap<Bytes, Long> documents = new LinkedHashMap<>();
    long pageBytes = 0;
    for (Map.Entry<Bytes, Entry> each : entries.entrySet()) {
      Entry entry = each.getValue();
      seen.add(new Seen(space.slot(), each.getKey(), entry.expireAtMs()));
      long size = KeySize.storedBytes(space, each.getKey().array(), entry);
      pageBytes += size;
      if (entry.type() == Entry.HASH || entry.type() == Entry.JSON) {
        documents.put(each.getKey(), size);
      }
    }
    pageBytes += executor.store().indexBytes(space, documents);
    return new Page(seen, pageBytes, Optional.ofNullable(next).map(Bytes::of));
  }

  /** Whether {@link #meanBytes} rests on all keys. Part of a circle may have seen only one kind of them. */
  boolean hasCircled() {
    return meanBytes > 0;
  }

  /** Whether the last two circles disagree. The keys may have changed during the last, so it takes another to know their size. */
  boolean isUnsettled() {
    return unsettled;
  }

  double meanBytes() {
    return hasCircled() ? meanBytes : (double) bytes / Math.max(1, keys);
  }

  /** How many keys the current circle has seen. */
  long progress() {
    return keys;
  }
}
