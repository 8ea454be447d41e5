package io.pika.node.engine.eviction;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.format.PackedRows;
import io.pika.node.type.generic.KeySize;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Walks over a table's keys in circles, a page at a time, and learns their mean size. Sequential pages cost far fewer reads than random
 * samples, above all from a storage server. Not thread-safe.
 */
final class KeySweep {
  private static final int PAGE_KEYS = 256;
  /** What a storage server counts for a row beside its name and value. */
  private static final int ROW_BYTES = 18;

  private final SlotExecutor executor;
  private final int table;
  private int slotIndex;
  private byte[] from = new byte[0];
  private long keys;
  private long bytes;
  /** Of the last complete circle; 0 before it. */
  private double meanBytes;

  /** A live key, without its value. */
  record Seen(int slot, Bytes key, long expireAtMs, long bytes) {}

  private record Page(List<Seen> seen, Optional<Bytes> next) {}

  KeySweep(SlotExecutor executor, int table) {
    this.executor = executor;
    this.table = table;
  }

  /** Throws as {@code SingleSlotRunner} does. */
  List<Seen> next(List<Integer> slots) {
    slotIndex %= slots.size();
    int slot = slots.get(slotIndex);
    Page page = executor.oneSlot().runIgnoringLock(table, slot, executor.leadership().epoch(table, slot),
        (_, space) -> read(space, from));
    keys += page.seen.size();
    bytes += page.seen.stream().mapToLong(Seen::bytes).sum();
    from = page.next.orElse(Bytes.EMPTY).array();
    if (page.next.isEmpty() && ++slotIndex == slots.size()) {
      meanBytes = keys == 0 ? meanBytes : (double) bytes / keys;
      keys = 0;
      bytes = 0;
    }
    return page.seen;
  }

  private static Page read(KeySpace space, byte[] from) {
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
    entries.forEach((key, entry) -> seen
        .add(new Seen(space.slot(), key, entry.expireAtMs(), size(space, key.array(), entry))));
    return new Page(seen, Optional.ofNullable(next).map(Bytes::of));
  }

  private static long size(KeySpace space, byte[] key, Entry entry) {
    long rows = !entry.hasElements()
        || entry.head().size() <= PackedRows.MAX_ELEMENTS ? 1 : entry.head().size();
    return KeySize.bytes(space, key, entry) + rows * ROW_BYTES
        + (entry.expires() ? ROW_BYTES + key.length : 0);
  }

  /** Whether {@link #meanBytes} rests on all keys. Part of a circle may have seen only one kind of them. */
  boolean hasCircled() {
    return meanBytes > 0;
  }

  double meanBytes() {
    return hasCircled() ? meanBytes : (double) bytes / Math.max(1, keys);
  }

  /** How many keys the current circle has seen. */
  long progress() {
    return keys;
  }
}
