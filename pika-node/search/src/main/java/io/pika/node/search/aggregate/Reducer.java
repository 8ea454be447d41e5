package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.aggregate.Reductions.Moments;
import io.pika.node.search.query.Retrieval;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A REDUCE clause. All reducers are exact.
 *
 * @param start makes the state of a new group
 */
record Reducer(String name, Function<SearchBudget, Accumulator<Optional<Object>>> start) {
  private enum Kind {
    COUNT, COUNT_DISTINCT, COUNT_DISTINCTISH, SUM, MIN, MAX, AVG, STDDEV, QUANTILE, TOLIST, FIRST_VALUE,
    RANDOM_SAMPLE
  }

  static Reducer parse(Args clause, UnaryOperator<String> properties) {
    Kind kind = Syntax.choice(Kind.class, "reducer", clause.takeText());
    List<Bytes> words = Syntax.rest(Syntax.counted(clause));
    Args args = Syntax.argsOf(words);
    Function<SearchBudget, Accumulator<Optional<Object>>> start = reduction(kind, args, properties);
    args.expectEnd();
    return new Reducer(clause.takeIf("AS")
        ? clause.takeText()
        : Analyzer.fold("__generated_alias" + kind
            + words.stream().map(word -> Retrieval.withoutAt(word.utf8())).collect(Collectors.joining(","))),
        start);
  }

  private static Function<SearchBudget, Accumulator<Optional<Object>>> reduction(Kind kind, Args args,
      UnaryOperator<String> properties) {
    String property = kind == Kind.COUNT ? "" : properties.apply(args.takeText());
    double parameter = kind == Kind.QUANTILE || kind == Kind.RANDOM_SAMPLE ? args.takeDouble() : 0;
    if (parameter < 0 || (kind == Kind.QUANTILE && parameter > 1)) {
      throw new RefusalException("ERR the argument of " + kind + " is out of range");
    }
    Reductions.Input whole = row -> Stream.ofNullable(row.get(property));
    Reductions.Input items = row -> whole.values(row).flatMap(Reducer::items);
    return switch (kind) {
      case COUNT -> _ -> new Reductions.Count();
      case COUNT_DISTINCT, COUNT_DISTINCTISH ->
        budget -> new Reductions.Distinct(whole, values -> (double) values.size(), budget);
      case SUM -> _ -> new Moments(whole, Moments::sum);
      case MIN -> _ -> new Moments(whole, Moments::min);
      case MAX -> _ -> new Moments(whole, Moments::max);
      case AVG -> _ -> new Moments(whole, Moments::mean);
      case STDDEV -> _ -> new Moments(items, Moments::deviation);
      case QUANTILE -> budget -> new Reductions.Quantile(items, parameter, budget);
      case TOLIST -> budget -> new Reductions.Distinct(items, values -> values, budget);
      case RANDOM_SAMPLE -> budget -> new Reductions.Sample(whole, (int) parameter, budget);
      case FIRST_VALUE -> {
        Set<String> needed = new TreeSet<>(List.of(property));
        Comparator<ResultRow> order = args.takeIf("BY") ? Pipeline.takeOrder(args, each -> {
          String name = properties.apply(each);
          needed.add(name);
          return name;
        }, Pipeline::withNullLast) : (_, _) -> 0;
        yield budget -> new Reductions.First(property,
            new FirstRows(order, 1, row -> row.only(needed), budget));
      }
    };
  }

  private static Stream<Object> items(Object value) {
    return value instanceof List<?> list ? list.stream().map(Object.class::cast) : Stream.of(value);
  }
}
