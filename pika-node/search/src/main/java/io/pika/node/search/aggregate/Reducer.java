package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.query.Retrieval;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A REDUCE clause. All reducers are exact. */
record Reducer(String name, Reduction reduction) {
  /** Turns the rows of a group into one value. */
  interface Reduction {
    @Nullable
    Object of(List<ResultRow> group);
  }

  private enum Kind {
    COUNT, COUNT_DISTINCT, COUNT_DISTINCTISH, SUM, MIN, MAX, AVG, STDDEV, QUANTILE, TOLIST, FIRST_VALUE,
    RANDOM_SAMPLE
  }

  static Reducer parse(Args clause, UnaryOperator<String> properties) {
    Kind kind = Syntax.choice(Kind.class, "reducer", clause.takeText());
    List<Bytes> words = Syntax.rest(Syntax.counted(clause));
    Args args = Syntax.argsOf(words);
    Reduction reduction = reduction(kind, args, properties);
    args.expectEnd();
    return new Reducer(clause.takeIf("AS")
        ? clause.takeText()
        : Analyzer.fold("__generated_alias" + kind
            + words.stream().map(word -> Retrieval.withoutAt(word.utf8())).collect(Collectors.joining(","))),
        reduction);
  }

  private static Reduction reduction(Kind kind, Args args, UnaryOperator<String> properties) {
    String property = kind == Kind.COUNT ? "" : properties.apply(args.takeText());
    double parameter = kind == Kind.QUANTILE || kind == Kind.RANDOM_SAMPLE ? args.takeDouble() : 0;
    if (parameter < 0 || (kind == Kind.QUANTILE && parameter > 1)) {
      throw new RefusalException("ERR the argument of " + kind + " is out of range");
    }
    return switch (kind) {
      case COUNT -> group -> (double) group.size();
      case COUNT_DISTINCT, COUNT_DISTINCTISH -> group -> (double) values(group, property).distinct().count();
      case SUM -> group -> numbers(group, property).sum();
      case MIN -> group -> numbers(group, property).min().orElse(Double.POSITIVE_INFINITY);
      case MAX -> group -> numbers(group, property).max().orElse(Double.NEGATIVE_INFINITY);
      case AVG -> group -> numbers(group, property).average().orElse(Double.NaN);
      case STDDEV -> group -> deviation(numbers(group, property).toArray());
      case QUANTILE -> group -> quantile(numbers(group, property).sorted().toArray(), parameter);
      case TOLIST -> group -> values(group, property).distinct().toList();
      case RANDOM_SAMPLE ->
        group -> sample(new ArrayList<>(values(group, property).toList()), (int) parameter);
      case FIRST_VALUE -> {
        Comparator<ResultRow> order = args.takeIf("BY")
            ? Aggregation.takeOrder(args, properties)
            : (_, _) -> 0;
        yield group -> Collections.min(group, order).get(property);
      }
    };
  }

  private static Stream<Object> values(List<ResultRow> group, String property) {
    return group.stream()
        .flatMap(row -> row.get(property) instanceof List<?> items
            ? items.stream()
            : Stream.ofNullable(row.get(property)));
  }

  private static DoubleStream numbers(List<ResultRow> group, String property) {
    return values(group, property).mapToDouble(Values::number).filter(number -> !Double.isNaN(number));
  }

  private static double deviation(double[] numbers) {
    double mean = Arrays.stream(numbers).average().orElse(0);
    return Math.sqrt(Arrays.stream(numbers).map(each -> (each - mean) * (each - mean)).sum()
        / Math.max(1, numbers.length - 1));
  }

  private static double quantile(double[] sorted, double fraction) {
    return sorted.length == 0
        ? Double.NaN
        : sorted[Math.max(0, (int) Math.ceil(fraction * sorted.length) - 1)];
  }

  private static List<Object> sample(List<Object> all, int size) {
    Collections.shuffle(all);
    return List.copyOf(all.subList(0, Math.min(size, all.size())));
  }
}
