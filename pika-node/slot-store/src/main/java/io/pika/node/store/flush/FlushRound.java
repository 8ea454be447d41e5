package io.pika.node.store.flush;

import io.pika.node.store.cache.SlotRowCache;
import io.pika.node.store.compaction.GarbageSampler;
import io.pika.node.store.compaction.TombstoneDensity;
import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.engine.EngineRange;
import io.pika.node.store.engine.StorageEngine;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.Layout.SlotHeader;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.slot.SlotState;
import java.util.ArrayList;
import java.util.List;

/**
 * Layers on their way to RocksDB.
 *
 * @param position where recovery has to begin when RocksDB has them
 * @param bytes what the layers take in memory
 */
record FlushRound(List<Part> parts, long position, long bytes) {
  /** A batch begins with room for its first part: one that grows is copied again and again. */
  private static final int MOST_RESERVED = 64 << 20;

  /** What a slot has given away, and how it was then. */
  record Part(SlotState slot, Memtable layer, SlotHeader header, SlotRowCache.Moment moment) {}

  /**
   * Writes some parts, of which a slot's is never cut in two.
   *
   * @param from the first one
   * @param enough bytes, with which it ends
   * @param thinning told of each delete
   * @return where to go on
   */
  int write(StorageEngine engine, int from, long enough, TombstoneDensity thinning, GarbageSampler sampler) {
    int to = from;
    try (EngineBatch batch = engine.newBatch(Math.clamp(bytes(from, from + 1), 0, MOST_RESERVED))) {
      while (to < parts.size() && batch.bytes() < enough) {
        if (!parts.get(to).slot().isGone()) {
          add(parts.get(to), batch, thinning, sampler);
        }
        to++;
      }
      batch.commit();
      refreshReads(from, to);
      return to;
    }
  }

  /** All parts are written. */
  void end(StorageEngine engine) {
    try (EngineBatch batch = engine.newBatch()) {
      batch.put(Layout.APPLIED, Layout.position(position));
      batch.commit();
    }
  }

  /** What some parts take in memory. */
  long bytes(int from, int to) {
    return parts.subList(from, to).stream().mapToLong(part -> part.layer().toldBytes()).sum();
  }

  private static void add(Part part, EngineBatch batch, TombstoneDensity thinning, GarbageSampler sampler) {
    byte[] prefix = part.slot().prefix();
    for (var range : part.layer().ranges().entrySet()) {
      batch.deleteRange(Layout.key(prefix, range.getKey()), Layout.key(prefix, range.getValue()));
    }
    part.layer().forEach((key, value) -> {
      sampler.replacing(part.slot(), key, value);
      if (value == Memtable.DELETED) {
        batch.delete(Layout.key(prefix, key));
        thinning.deleted(prefix, key);
      } else {
        batch.put(Layout.key(prefix, key), value);
      }
    });
    batch.put(Layout.key(prefix, Layout.HEADER_KEY), Layout.encode(part.header()));
  }

  List<EngineRange> deletedRanges() {
    List<EngineRange> deleted = new ArrayList<>();
    for (Part part : parts) {
      byte[] prefix = part.slot().prefix();
      part.layer().ranges().forEach((from, to) -> deleted
          .add(new EngineRange(Layout.key(prefix, from), Layout.key(prefix, to))));
    }
    return deleted;
  }

  /** What was written is known in the read tier. The layers are still looked at first: see {@link SlotRowCache}. */
  private void refreshReads(int from, int to) {
    for (Part part : parts.subList(from, to)) {
      if (!part.slot().isGone()) {
        part.slot().reads().flushed(part.moment(), part.layer());
      }
    }
  }
}
