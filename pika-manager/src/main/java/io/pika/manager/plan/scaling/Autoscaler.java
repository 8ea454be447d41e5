package io.pika.manager.plan.scaling;

import io.pika.core.model.ComputeSize;
import io.pika.core.model.Scaling;
import java.util.Locale;
import java.util.function.ToIntFunction;

/** Chooses a table's size from its recent demand. It adds units before nodes, and removes nodes before units. */
public final class Autoscaler {
  /** A table should use at most half of its capacity on average, and three quarters at its peak. */
  private static final double AVERAGE_FACTOR = 2;
  private static final double PEAK_FACTOR = 4.0 / 3;
  /** Hysteresis: a size stays while it is 1 to 1.5 times the need, and a new one is 1.2 times the need. */
  private static final double TARGET_MARGIN = 1.2;
  private static final double MAX_MARGIN = 1.5;
  /** Reads below this part of a node are not worth a reader. */
  private static final double MIN_READER_LOAD = 0.25;

  private final ComputeSize min;
  private final ComputeSize max;
  private final ComputeSize current;
  private final double nodeUnits;
  private final DemandWindow.Summary window;
  private final Demand need;

  /** The reason is empty if the size stays. */
  public record Outcome(ComputeSize size, String reason, Cooldown cooldown) {}

  /** The units of a process are those of all its CPUs. */
  public Autoscaler(Scaling scaling, double processUnits, DemandWindow.Summary window) {
    this.min = scaling.min();
    this.max = scaling.max();
    this.current = scaling.desired();
    this.nodeUnits = max.halfUnits() == 0 ? processUnits : Math.min(processUnits, max.halfUnits() / 2.0);
    this.window = window;
    this.need = window.average().timesCpu(AVERAGE_FACTOR).combine(window.peak().timesCpu(PEAK_FACTOR),
        Math::max);
  }

  public Outcome decide(Cooldown cooldown, long nowMs) {
    ComputeSize grown = fit(need, current, max);
    if (!grown.equals(current)) {
      return new Outcome(grown, reason(grown), cooldown.after(Cooldown.Change.GROWTH, nowMs));
    }
    // The smaller size must still do if the recent peak becomes the average.
    ComputeSize shrunk = fit(need.combine(window.peak().timesCpu(AVERAGE_FACTOR / TARGET_MARGIN), Math::max),
        min, current);
    if (shrunk.equals(current)) {
      return new Outcome(current, "", cooldown.needed(nowMs));
    }
    return cooldown.allowsShrink(nowMs)
        ? new Outcome(shrunk, reason(shrunk), cooldown.after(Cooldown.Change.SHRINK, nowMs))
        : new Outcome(current, "", cooldown);
  }

  private ComputeSize fit(Demand wanted, ComputeSize floor, ComputeSize ceiling) {
    int readers = Math.clamp(settle(current.readers(), wanted, this::readers), floor.readers(),
        ceiling.readers());
    int writers = Math.clamp(settle(current.writers(), wanted, demand -> nodes(writerCpu(demand, readers))),
        floor.writers(), ceiling.writers());
    int halfUnits = settle(current.halfUnits(), wanted,
        demand -> (int) Math.ceil(2 * units(demand, readers, writers)));
    boolean hasExtraNodes = readers > min.readers() || writers > min.writers();
    return new ComputeSize(
        Math.clamp(halfUnits, (hasExtraNodes ? current : floor).halfUnits(), ceiling.halfUnits()), readers,
        writers);
  }

  private static int settle(int size, Demand wanted, ToIntFunction<Demand> required) {
    boolean fits = required.applyAsInt(wanted) <= size
        && size <= required.applyAsInt(wanted.times(MAX_MARGIN));
    return fits ? size : required.applyAsInt(wanted.times(TARGET_MARGIN));
  }

  /** Once a table has a reader, its writers serve no reads. */
  private int readers(Demand demand) {
    boolean writersSuffice = min.readers() == 0 && nodes(demand.cpu()) <= min.writers();
    return writersSuffice || demand.readCpu() < MIN_READER_LOAD * nodeUnits ? 0 : nodes(demand.readCpu());
  }

  private int nodes(double cpu) {
    return (int) Math.ceil(cpu / nodeUnits);
  }

  private static double writerCpu(Demand demand, int readers) {
    return readers == 0 ? demand.cpu() : demand.writeCpu();
  }

  private double units(Demand demand, int readers, int writers) {
    return Math.max(cpuUnits(demand, readers, writers),
        Math.max(demand.nodeCache(), demand.connections() / (readers + writers)));
  }

  private double cpuUnits(Demand demand, int readers, int writers) {
    double evenShare = Math.max(writerCpu(demand, readers) / writers,
        readers == 0 ? 0 : demand.readCpu() / readers);
    return Math.min(nodeUnits, Math.max(evenShare, demand.nodeCpu()));
  }

  private String reason(ComputeSize to) {
    double units = units(need, to.readers(), to.writers());
    if (to.halfUnits() > current.halfUnits() && units > cpuUnits(need, to.readers(), to.writers())) {
      return String.format(Locale.ROOT, "%s %.1f units per node",
          need.nodeCache() >= units ? "the page cache needs" : "connections need", units);
    }
    return String.format(Locale.ROOT,
        "CPU demand is %.1f units on average and %.1f at the peak, %.0f %% of it for reads",
        window.average().cpu(), window.peak().cpu(), need.cpu() == 0 ? 0 : 100 * need.readCpu() / need.cpu());
  }
}
