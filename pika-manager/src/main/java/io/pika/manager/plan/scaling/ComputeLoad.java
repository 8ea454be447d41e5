package io.pika.manager.plan.scaling;

import io.pika.core.rpc.LoadSample;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The latest samples of a table's writers and ready readers, and its client connections. */
public record ComputeLoad(List<LoadSample> writers, List<LoadSample> readers, int connections) {
  private static final double CONNECTIONS_PER_UNIT = 1000;
  /** CPU time is not measured by command. These are the assumed costs of a write, relative to a read. */
  private static final double WRITER_WRITE_COST = 2;
  private static final double READER_WRITE_COST = 0.5;

  public double usedUnits() {
    return all(LoadSample::getUsedUnits).sum();
  }

  public double demandUnits() {
    return all(LoadSample::getDemandUnits).sum();
  }

  public long cacheBytes() {
    return (long) all(sample -> (double) sample.getCacheBytes()).sum();
  }

  /** Of the commands, from 0 to 1. */
  public double readShare() {
    return share(all(LoadSample::getReadsPerSecond).sum(), all(LoadSample::getWritesPerSecond).sum());
  }

  /**
   * What a reader spends on following the WAL is no read demand, because more readers would not lower it. Reads that reach a writer although
   * there are readers need that writer. Half of them also count as read demand, or the last reader would be removed and added again.
   */
  public Demand demand() {
    double writerCpu = sum(writers, LoadSample::getDemandUnits);
    double writes = sum(writers, LoadSample::getWritesPerSecond);
    double writerReadCpu = writerCpu
        * share(sum(writers, LoadSample::getReadsPerSecond), WRITER_WRITE_COST * writes);
    double readerCpu = sum(readers,
        reader -> reader.getDemandUnits() * share(reader.getReadsPerSecond(), READER_WRITE_COST * writes));
    return new Demand(readers.isEmpty() ? writerReadCpu : readerCpu + writerReadCpu / 2,
        readers.isEmpty() ? writerCpu - writerReadCpu : writerCpu,
        all(LoadSample::getDemandUnits).max().orElse(0),
        all(LoadSample::getCacheUnits).max().orElse(0), connections / CONNECTIONS_PER_UNIT);
  }

  private static double share(double part, double rest) {
    return part == 0 ? 0 : part / (part + rest);
  }

  private static double sum(List<LoadSample> samples, ToDoubleFunction<LoadSample> field) {
    return samples.stream().mapToDouble(field).sum();
  }

  private DoubleStream all(ToDoubleFunction<LoadSample> field) {
    return Stream.concat(writers.stream(), readers.stream()).mapToDouble(field);
  }
}
