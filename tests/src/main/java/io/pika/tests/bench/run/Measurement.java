package io.pika.tests.bench.run;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Both servers at the same thing, in turns.
 *
 * @param askedPerSecond the rate at which requests came; zero: as fast as they were answered
 */
public record Measurement(Case subject, double askedPerSecond, Figures ours, Figures theirs) {
  private static final double REGRESSION_RATIO = 0.85;

  /** Whether the first server is clearly slower. Noise rarely favors one side in every round. */
  public boolean isRegression() {
    return ratio() < REGRESSION_RATIO && highestRatio() < 1;
  }

  /** Requests per second of the node for each of redis-server's; median of the rounds. */
  public double ratio() {
    return Median.of(ratios(Turn::perSecond));
  }

  public double lowestRatio() {
    return ratios(Turn::perSecond).min().orElseThrow();
  }

  public double highestRatio() {
    return ratios(Turn::perSecond).max().orElseThrow();
  }

  /** Processor time of a request, the node's for each of redis-server's. */
  public double cpuRatio() {
    return ours.cpuSecondsPerMillion() / theirs.cpuSecondsPerMillion();
  }

  /** Cores that the machine's host kept for others during the turns of both, on average. */
  public double stolenCores() {
    List<Turn> all = Stream.concat(ours.turns().stream(), theirs.turns().stream()).toList();
    return all.stream().mapToDouble(Turn::stolenSeconds).sum()
        / all.stream().mapToDouble(turn -> turn.outcome().seconds()).sum();
  }

  /** A percentile of the node's latency for the same of redis-server's; median of the rounds. */
  public double latencyRatio(double percentile) {
    return Median.of(ratios(turn -> turn.outcome().latency().getValueAtPercentile(percentile)));
  }

  private DoubleStream ratios(ToDoubleFunction<Turn> figure) {
    return IntStream.range(0, ours.turns().size())
        .mapToDouble(round -> figure.applyAsDouble(ours.turns().get(round))
            / figure.applyAsDouble(theirs.turns().get(round)));
  }
}
