package io.pika.node.engine.eviction;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.store.Batch;
import io.pika.node.store.SlotSampler;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySamples;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.generic.KeySize;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Walks over a table's keys in circles, a page at a time, and learns their mean size without reading long values. Sequential pages cost far fewer reads than random
 * samples, above all from a storage server. Not thread-safe.
 */
final class KeySweep {
  private static final int PAGE_KEYS = 256;
  private static final double SETTLED_CHANGE = 0.05;
  private static final double MAX_GROWTH = 1.5;
  private static final double MIN_SHARE_OF_ASSUMED = 0.9;

  private final SlotExecutor executor;
  private final int table;
  private int slotIndex;
  private Bytes from = Bytes.EMPTY;
  private long keys;
  private long bytes;
  /** Of the last complete circle; before it, 0 or assumed. */
  private double meanBytes;
  private boolean isAssumed;
  private boolean unsettled;
  private boolean inCircle;
  /** The table's key count when the current circle began, and when the last complete one did. */
  private long keysAtStart;
  private long keysAtLastStart;

  /** A live key, without its value. */
  record Seen(int slot, Bytes key, long expireAtMs) {}

  private record Page(List<Seen> seen, long bytes, Optional<Bytes> next) {}

  KeySweep(SlotExecutor executor, int table) {
    this.executor = executor;
    this.table = table;
  }

  /** Throws as {@code SingleSlotRunner} does. */
  List<Seen> next(List<Integer> slots, long tableKeys) {
    if (!inCircle) {
      inCircle = true;
      keysAtStart = tableKeys;
    }
    slotIndex %= slots.size();
    int slot = slots.get(slotIndex);
    Page page = executor.oneSlot().runIgnoringLock(table, slot, executor.leadership().epoch(table, slot),
        this::read);
    keys += page.seen.size();
    bytes += page.bytes;
    from = page.next.orElse(Bytes.EMPTY);
    if (page.next.isEmpty() && ++slotIndex == slots.size()) {
      double measured = keys == 0 ? meanBytes : (double) bytes / keys;
      unsettled = knowsMean() && !isAssumed && Math.abs(measured - meanBytes) > SETTLED_CHANGE * meanBytes;
      meanBytes = measured;
      isAssumed = false;
      inCircle = false;
      keysAtLastStart = keysAtStart;
      keys = 0;
      bytes = 0;
    }
    return page.seen;
  }

  private Page read(Batch batch, KeySpace space) {
    KeySamples page = SlotSampler.page(batch, space, from, PAGE_KEYS);
    List<Seen> seen = new ArrayList<>(page.keys().size());
    SequencedMap<Bytes, Long> documents = new LinkedHashMap<>();
    long pageBytes = 0;
    for (KeySamples.Sample sample : page.keys()) {
      seen.add(new Seen(space.slot(), sample.key(), sample.head().expireAtMs()));
      long size = KeySize.storedBytes(space, sample);
      pageBytes += size;
      if (sample.head().type() == Entry.HASH || Entry.isJson(sample.head().type())) {
        documents.put(sample.key(), size);
      }
    }
    pageBytes += executor.store().indexBytes(space, documents);
    return new Page(seen, pageBytes, Optional.ofNullable(page.next()));
  }

  /** Takes a mean from elsewhere, until the first circle ends. */
  void assume(double assumedBytes) {
    meanBytes = assumedBytes;
    isAssumed = true;
  }

  boolean isAssumed() { return isAssumed; }

  /** Gives up an assumed mean that the keys seen so far do not support. */
  void checkAssumption() {
    if (isAssumed && bytes < MIN_SHARE_OF_ASSUMED * meanBytes * keys) {
      meanBytes = 0;
      isAssumed = false;
    }
  }

  /** Whether {@link #meanBytes} is assumed or rests on all keys. Part of a circle may have seen only one kind of them. */
  boolean knowsMean() {
    return meanBytes > 0;
  }

  /** Whether the last two circles disagree. The keys may have changed during the last, so it takes another to know their size. */
  boolean isUnsettled() {
    return unsettled;
  }

  /** Whether the last complete circle can have missed many of the table's keys, which may be smaller or better to evict. */
  boolean isOutgrown(long tableKeys) {
    return knowsMean() && !isAssumed && (double) tableKeys > MAX_GROWTH * (double) keysAtLastStart;
  }

  double meanBytes() {
    return knowsMean() ? meanBytes : (double) bytes / Math.max(1, keys);
  }

  /** How many keys the current circle has seen. */
  long progress() {
    return keys;
  }
}
