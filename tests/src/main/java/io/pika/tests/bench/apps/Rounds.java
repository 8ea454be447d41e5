package io.pika.tests.bench.apps;

import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.SequentialDraw;
import io.pika.tests.bench.run.Median;
import io.pika.tests.bench.run.Turns;
import io.pika.tests.bench.server.ProcessFigures;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Runs cases on all sides in {@link Turns}, and prints a Markdown row for each. */
public final class Rounds {
  private static final Duration WARM_UP_TURN = Duration.ofSeconds(2);
  /** A side is warm once its JIT compiler uses less CPU time than this during a warm-up turn. */
  private static final double WARM_COMPILER_SECONDS = 0.2;

  private final List<Side> sides;
  private final Timing timing;
  private final PrintWriter out;

  /** {@code warmUp} is the longest warm-up of a case. */
  public record Timing(int rounds, Duration turn, Duration warmUp) {}

  /** One turn of one side. Returns its rate per second. */
  public interface Run {
    double rate(Side side, Duration time, int round) throws IOException, InterruptedException;

    /** Follows each measured turn, once the side has finished its background work. */
    default void rested(Side side) throws IOException {}
  }

  /** For each round, the rate of each side. Sides are numbered in the order of the columns. */
  public record Rates(List<List<Double>> rounds) {
    public double median(int side) {
      return Median.of(rounds.stream().mapToDouble(rates -> rates.get(side)));
    }

    /** The median of the first side's ratios to this one. */
    public double ratio(int side) {
      return Median.of(rounds.stream().mapToDouble(rates -> rates.getFirst() / rates.get(side)));
    }
  }

  public Rounds(List<Side> sides, Timing timing, PrintWriter out) {
    this.sides = List.copyOf(sides);
    this.timing = timing;
    this.out = out;
  }

  public void header(String title) {
    out.printf("%n| %s | %s |%n|---|%s%n", title, String.join(" | ", sides.stream().map(Side::name).toList()),
        "---|".repeat(sides.size()));
  }

  Rounds asAclUser() throws IOException {
    List<Side> users = new ArrayList<>();
    for (Side side : sides) {
      users.add(side.asAclUser());
    }
    return new Rounds(users, timing, out);
  }

  /** Sends one request for each key, once. */
  public void fill(String title, Traffic traffic, int keys, int members)
      throws IOException, InterruptedException {
    once(title, (side, _, _) -> side.run(traffic, new SequentialDraw(members), Extent.of(keys)).perSecond());
  }

  /** One turn of each side, without a warm-up. */
  public Rates once(String title, Run run) throws IOException, InterruptedException {
    return print(title, new Rates(Turns.alternate(sides, 1, (side, _) -> turn(run, side, 0))));
  }

  public void measure(String title, Traffic traffic, int keys, int members)
      throws IOException, InterruptedException {
    measure(title, _ -> traffic, keys, members);
  }

  public void measure(String title, Function<Side, Traffic> traffic, int keys, int members)
      throws IOException, InterruptedException {
    measure(title, (side, time, round) -> side.run(traffic.apply(side),
        Distribution.UNIFORM.draw(keys, members, round), Extent.of(time)).perSecond());
  }

  /** Only Pika's sides, which have a table name, warm up. */
  public Rates measure(String title, Run run) throws IOException, InterruptedException {
    for (Side side : sides) {
      if (timing.warmUp().isPositive() && !side.target().table().isEmpty()) {
        warmUp(side, run);
      }
    }
    return print(title,
        new Rates(Turns.alternate(sides, timing.rounds(), (side, round) -> turn(run, side, round))));
  }

  private void warmUp(Side side, Run run) throws IOException, InterruptedException {
    List<Long> pids = side.target().pids();
    Turns.warmUp(Math.ceilDiv(timing.warmUp().toMillis(), WARM_UP_TURN.toMillis()), turn -> {
      double before = ProcessFigures.compilerSeconds(pids);
      run.rate(side, WARM_UP_TURN, -turn);
      return ProcessFigures.compilerSeconds(pids) - before;
    }, compiling -> compiling.size() > 1 && compiling.getLast() < WARM_COMPILER_SECONDS);
    side.rest();
  }

  private double turn(Run run, Side side, int round) throws IOException, InterruptedException {
    double rate = run.rate(side, timing.turn(), round);
    side.rest();
    run.rested(side);
    return rate;
  }

  public void memory() throws IOException {
    List<String> cells = new ArrayList<>();
    for (Side side : sides) {
      cells.add((ProcessFigures.peakRssBytes(side.target().pids()) >> 20) + " MB");
    }
    out.printf("| peak RSS of the largest process | %s |%n", String.join(" | ", cells));
  }

  /** Prints a row with a cell for each side. */
  public void row(String title, Function<Side, String> cell) {
    out.println(sides.stream().map(cell).collect(Collectors.joining(" | ", "| " + title + " | ", " |")));
  }

  /** Each side's median rate, and the median of the first side's ratios to it. */
  private Rates print(String title, Rates rates) {
    row(title, side -> cell(rates, sides.indexOf(side)));
    return rates;
  }

  private static String cell(Rates rates, int side) {
    double median = rates.median(side);
    String rate = String.format(Locale.ROOT, median < 10 ? "%.2f/s" : "%,.0f/s", median);
    return side == 0 ? rate : rate + String.format(Locale.ROOT, " (%.2f)", rates.ratio(side));
  }
}
