package io.pika.node.storage.read;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The index of the records in [start, end) of the WAL. Its files stay until its tail and all readers have released it. */
final class TailSegment {
  final long start;
  final long end;
  /** Oldest first. */
  final List<TailRun> runs;
  /** Guarded by the tail. */
  int idleSweeps;
  private final TailBudget budget;
  private final AtomicInteger references = new AtomicInteger(1);

  TailSegment(long start, long end, List<TailRun> runs, TailBudget budget) {
    this.start = start;
    this.end = end;
    this.runs = List.copyOf(runs);
    this.budget = budget;
    runs.forEach(run -> budget.charge(run.bytes()));
  }

  void retain() {
    references.incrementAndGet();
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      for (TailRun run : runs) {
        budget.charge(-run.bytes());
        run.close();
      }
    }
  }
}
