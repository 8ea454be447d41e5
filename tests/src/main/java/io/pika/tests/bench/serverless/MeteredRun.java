package io.pika.tests.bench.serverless;

import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.load.Outcome;
import io.pika.tests.bench.run.Latencies;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/** The turns of one case, with the latencies of each side and the {@link Costs} of each serverless cluster. */
final class MeteredRun implements Rounds.Run {
  private static final int LATENCY_DIGITS = 3;

  private final Turn turn;
  private final List<Side> sides;
  private final Map<String, Costs> costs = new HashMap<>();
  private final Map<String, Totals> totals = new HashMap<>();
  private long lastCommands;

  interface Turn {
    Outcome run(Side side, Duration time, int round) throws IOException, InterruptedException;
  }

  private static final class Totals {
    final Histogram latency = new Histogram(LATENCY_DIGITS);
    double seconds;
    double othersCpuSeconds;
  }

  MeteredRun(Turn turn, List<Side> sides, List<TenantCluster> clusters, Database database) {
    this.turn = turn;
    this.sides = sides;
    clusters.forEach(cluster -> costs.put(cluster.name(), new Costs(cluster, database)));
  }

  @Override
  public double rate(Side side, Duration time, int round) throws IOException, InterruptedException {
    Optional<Costs> cluster = costs(side);
    if (cluster.isPresent()) {
      cluster.get().begin();
    }
    long started = System.nanoTime();
    double others = othersCpuSeconds(side);
    Outcome outcome = turn.run(side, time, round);
    Totals total = totals(side);
    total.othersCpuSeconds += othersCpuSeconds(side) - others;
    total.seconds += (System.nanoTime() - started) / 1e9;
    total.latency.add(outcome.latency());
    lastCommands = outcome.requests();
    return outcome.perSecond();
  }

  @Override
  public void rested(Side side) throws IOException {
    Optional<Costs> cluster = costs(side);
    if (cluster.isPresent()) {
      cluster.get().end(lastCommands);
    }
  }

  private double othersCpuSeconds(Side running) {
    return sides.stream().filter(side -> !side.equals(running))
        .mapToDouble(side -> side.target().figures().cpuSeconds()).sum();
  }

  /** Empty unless the side is a serverless cluster. */
  Optional<Costs> costs(Side side) {
    return Optional.ofNullable(costs.get(side.name()));
  }

  private Totals totals(Side side) {
    return totals.computeIfAbsent(side.name(), _ -> new Totals());
  }

  String latency(Side side) {
    Histogram nanos = totals(side).latency;
    return Latencies.format(nanos.getValueAtPercentile(50) / 1e6) + " / "
        + Latencies.format(nanos.getValueAtPercentile(99) / 1e6);
  }

  /** The CPU that the waiting sides used during this side's turns. */
  String disturbance(Side side) {
    Totals total = totals(side);
    return String.format(Locale.ROOT, "%.2f", total.othersCpuSeconds / total.seconds);
  }
}
