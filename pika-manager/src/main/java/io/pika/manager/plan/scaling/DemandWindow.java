package io.pika.manager.plan.scaling;

import java.util.ArrayDeque;
import java.util.Deque;

/** A table's latest demand samples, taken at a fixed interval. Samples from before the first count as zero. */
public final class DemandWindow {
  private final Deque<Demand> samples = new ArrayDeque<>();
  private final int length;

  /** Each field of the peak is a maximum of its own. */
  public record Summary(Demand average, Demand peak) {}

  public DemandWindow(int length) {
    this.length = length;
  }

  public Summary add(Demand sample) {
    samples.addLast(sample);
    if (samples.size() > length) {
      samples.removeFirst();
    }
    Demand sum = Demand.NONE;
    Demand peak = Demand.NONE;
    for (Demand each : samples) {
      sum = sum.combine(each, Double::sum);
      peak = peak.combine(each, Math::max);
    }
    return new Summary(sum.times(1.0 / length), peak);
  }
}
