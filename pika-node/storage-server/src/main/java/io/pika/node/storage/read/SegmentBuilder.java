package io.pika.node.storage.read;

import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Sorts records, and the small segments before them, into one segment. */
final class SegmentBuilder {
  /** Bounds the heap, also for one record with millions of effects. */
  private static final int MAX_RUN_ENTRIES = 32_768;

  private final BlockStore blocks;
  private final TailBudget budget;
  /** The segment then has to fit into memory, so it keeps no long values. */
  private final boolean diskFull;
  private final List<TailEntry> points = new ArrayList<>();
  private final List<TailEntry> ranges = new ArrayList<>();
  private final List<TailRun> runs = new ArrayList<>();
  private final List<Spool> spools = new ArrayList<>();

  SegmentBuilder(BlockStore blocks, TailBudget budget) {
    this.blocks = blocks;
    this.budget = budget;
    this.diskFull = blocks.isDiskFull();
  }

  /** The earlier segments are contiguous and end at the offset of the records. */
  TailSegment build(List<TailSegment> earlier, long offset, ByteBuffer records) {
    try {
      for (TailSegment segment : earlier) {
        for (TailRun run : segment.runs) {
          endRunIfFull();
          run.copyTo(points, ranges);
        }
      }
      new RecordEffects(this::addPoint, this::addRange).replay(offset, records);
      endRun();
    } catch (RuntimeException e) {
      spools.forEach(Spool::close);
      throw e;
    }
    return new TailSegment(earlier.isEmpty() ? offset : earlier.getFirst().start,
        offset + records.remaining(), runs, budget);
  }

  private void addPoint(TailEntry entry) {
    endRunIfFull();
    int length = entry.value().limit();
    entry.value().limit(diskFull ? Math.min(length, TailBudget.MIN_VALUE_BYTES) : budget.bytesToKeep(length));
    points.add(entry);
  }

  private void addRange(TailEntry entry) {
    endRunIfFull();
    ranges.add(entry);
  }

  private void endRunIfFull() {
    if (points.size() + ranges.size() >= MAX_RUN_ENTRIES) {
      endRun();
    }
  }

  private void endRun() {
    spools.add(blocks.newUnpooledSpool());
    runs.add(new TailRun(spools.getLast(), points, ranges));
    points.clear();
    ranges.clear();
  }
}
