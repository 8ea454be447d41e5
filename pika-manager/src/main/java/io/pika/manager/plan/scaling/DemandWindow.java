package io.pika.manager.plan.scaling;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A table's latest demand samples, taken at a fixed interval. Samples from before the first count as zero. It is a queue made of two stacks,
 * so a sample takes amortized constant time.
 */
public final class DemandWindow {
  private static final Summary EMPTY = new Summary(Demand.NONE, Demand.NONE);

  private final int length;
  /** Newest on top. */
  private final Deque<Summary> newer = new ArrayDeque<>();
  private Summary allNewer = EMPTY;
  /** Oldest on top. Each entry includes those below it. */
  private final Deque<Summary> older = new ArrayDeque<>();

  /** Each field of the peak is a maximum of its own. */
  public record Summary(Demand average, Demand peak) {
    private Summary merge(Summary other) {
      return new Summary(average.combine(other.average, Double::sum), peak.combine(other.peak, Math::max));
    }
  }

  public DemandWindow(int length) {
    this.length = length;
  }

  public Summary add(Demand sample) {
    if (newer.size() + older.size() == length) {
      removeOldest();
    }
    newer.push(new Summary(sample.times(1.0 / length), sample));
    allNewer = allNewer.merge(newer.element());
    return allNewer.merge(allOlder());
  }

  private void removeOldest() {
    if (older.isEmpty()) {
      newer.forEach(sample -> older.push(sample.merge(allOlder())));
      newer.clear();
      allNewer = EMPTY;
    }
    older.pop();
  }

  private Summary allOlder() {
    return older.isEmpty() ? EMPTY : older.element();
  }
}
