package io.pika.node.search.aggregate;

import static java.util.Objects.requireNonNull;

import io.pika.node.search.query.Hit;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** What each reducer keeps for one group. Only distinct values and quantiles need memory that grows with the group. */
final class Reductions {
  private Reductions() {}

  /** What a reducer takes from a row. As in Redis, only some take a list apart. */
  interface Input {
    Stream<Object> values(ResultRow row);

    default DoubleStream numbers(ResultRow row) {
      return values(row).mapToDouble(Values::number).filter(number -> !Double.isNaN(number));
    }
  }

  /** COUNT. */
  static final class Count implements Accumulator<Optional<Object>> {
    private long rows;

    @Override
    public void add(ResultRow row) {
      rows++;
    }

    @Override
    public void write(RowWriter out) {
      out.number(rows);
    }

    @Override
    public void merge(RowReader in) {
      rows += in.number();
    }

    @Override
    public Optional<Object> result() {
      return Optional.of((double) rows);
    }
  }

  /** SUM, MIN, MAX, AVG and STDDEV. Variances are combined as Chan, Golub and LeVeque describe. */
  static final class Moments implements Accumulator<Optional<Object>> {
    private final Input input;
    private final ToDoubleFunction<Moments> shown;
    /** Only for its compensated sum. */
    private final DoubleSummaryStatistics sums = new DoubleSummaryStatistics();
    private long count;
    private double min = Double.POSITIVE_INFINITY;
    private double max = Double.NEGATIVE_INFINITY;
    /** The sum of the squared distances from the mean. */
    private double squares;

    Moments(Input input, ToDoubleFunction<Moments> shown) {
      this.input = input;
      this.shown = shown;
    }

    @Override
    public void add(ResultRow row) {
      input.numbers(row).forEach(number -> include(1, number, number, number, 0));
    }

    private void include(long more, double sum, double least, double greatest, double ownSquares) {
      if (count > 0 && more > 0) {
        double shift = sum / more - mean();
        squares += shift * shift * count * more / (count + more);
      }
      squares += ownSquares;
      count += more;
      sums.accept(sum);
      min = Math.min(min, least);
      max = Math.max(max, greatest);
    }

    @Override
    public void write(RowWriter out) {
      out.number(count).real(sums.getSum()).real(min).real(max).real(squares);
    }

    @Override
    public void merge(RowReader in) {
      include(in.number(), in.real(), in.real(), in.real(), in.real());
    }

    @Override
    public Optional<Object> result() {
      return Optional.of(shown.applyAsDouble(this));
    }

    double sum() {
      return count == 0 ? Double.NaN : sums.getSum();
    }

    double min() {
      return min;
    }

    double max() {
      return max;
    }

    double mean() {
      return sum() / count;
    }

    double deviation() {
      return Math.sqrt(squares / Math.max(1, count - 1));
    }
  }

  /** TOLIST and COUNT_DISTINCT. The values are in the order of their first rows. */
  static final class Distinct implements Accumulator<Optional<Object>> {
    private final Input input;
    private final Function<List<Object>, Object> shown;
    private final SearchBudget budget;
    private final Map<Object, Rank> firstSeen = new LinkedHashMap<>(2);

    Distinct(Input input, Function<List<Object>, Object> shown, SearchBudget budget) {
      this.input = input;
      this.shown = shown;
      this.budget = budget;
    }

    @Override
    public void add(ResultRow row) {
      input.values(row).forEach(value -> include(value, row.rank()));
    }

    private void include(Object value, Rank rank) {
      if (!firstSeen.containsKey(value)) {
        budget.hold(Hit.OVERHEAD_BYTES + Values.heapBytes(value) + rank.key().size());
      }
      firstSeen.merge(value, rank, Rank::min);
    }

    @Override
    public void write(RowWriter out) {
      out.list(firstSeen.entrySet(), (_, each) -> {
        Values.write(out, each.getKey());
        each.getValue().write(out);
      });
    }

    @Override
    public void merge(RowReader in) {
      for (int left = in.integer(); left > 0; left--) {
        include(requireNonNull(Values.read(in)), Rank.read(in));
      }
    }

    @Override
    public Optional<Object> result() {
      return Optional.of(shown.apply(
          firstSeen.entrySet().stream().sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey)
              .toList()));
    }
  }

  /** QUANTILE, which is exact and so keeps every number. */
  static final class Quantile implements Accumulator<Optional<Object>> {
    private final Input input;
    private final double fraction;
    private final SearchBudget budget;
    private double[] all = new double[1];
    private int count;

    Quantile(Input input, double fraction, SearchBudget budget) {
      this.input = input;
      this.fraction = fraction;
      this.budget = budget;
    }

    @Override
    public void add(ResultRow row) {
      input.numbers(row).forEach(this::include);
    }

    private void include(double number) {
      if (count == all.length) {
        budget.hold((long) Double.BYTES * count);
        all = Arrays.copyOf(all, 2 * count);
      }
      all[count++] = number;
    }

    @Override
    public void write(RowWriter out) {
      out.number(count);
      Arrays.stream(all, 0, count).forEach(out::real);
    }

    @Override
    public void merge(RowReader in) {
      for (int left = in.integer(); left > 0; left--) {
        include(in.real());
      }
    }

    @Override
    public Optional<Object> result() {
      Arrays.sort(all, 0, count);
      return Optional.of(count == 0 ? Double.NaN : all[Math.max(0, (int) Math.ceil(fraction * count) - 1)]);
    }
  }

  /** RANDOM_SAMPLE. Each value draws a lot and the lowest lots stay, so merged samples are still uniform. */
  static final class Sample implements Accumulator<Optional<Object>> {
    private final Input input;
    private final int size;
    private final SearchBudget budget;
    private final SplittableRandom random = new SplittableRandom();
    private final PriorityQueue<Drawn> highestFirst = new PriorityQueue<>(1,
        Comparator.comparingDouble(Drawn::lot).reversed());

    private record Drawn(double lot, Object value) {}

    Sample(Input input, int size, SearchBudget budget) {
      this.input = input;
      this.size = size;
      this.budget = budget;
    }

    @Override
    public void add(ResultRow row) {
      input.values(row).forEach(value -> include(new Drawn(random.nextDouble(), value)));
    }

    private void include(Drawn drawn) {
      budget.hold(Values.heapBytes(drawn.value));
      highestFirst.add(drawn);
      if (highestFirst.size() > size) {
        budget.hold(-Values.heapBytes(highestFirst.remove().value));
      }
    }

    @Override
    public void write(RowWriter out) {
      out.list(highestFirst, (_, drawn) -> Values.write(out.real(drawn.lot), drawn.value));
    }

    @Override
    public void merge(RowReader in) {
      for (int left = in.integer(); left > 0; left--) {
        include(new Drawn(in.real(), requireNonNull(Values.read(in))));
      }
    }

    @Override
    public Optional<Object> result() {
      return Optional.of(highestFirst.stream().map(Drawn::value).toList());
    }
  }

  /** FIRST_VALUE. */
  record First(String property, FirstRows first) implements Accumulator<Optional<Object>> {
    @Override
    public void add(ResultRow row) {
      first.add(row);
    }

    @Override
    public void write(RowWriter out) {
      first.write(out);
    }

    @Override
    public void merge(RowReader in) {
      first.merge(in);
    }

    @Override
    public Optional<Object> result() {
      return Optional.ofNullable(first.result().getFirst().get(property));
    }
  }
}
