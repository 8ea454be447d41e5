package io.pika.node.search.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PartialAggregationTest {
  @Test
  void everyReducerMergesTheResultsOfTwoLeaders() {
    Schema schema = Schema.parse(Stream.of("SCHEMA", "n", "NUMERIC").map(Bytes::of).toList());
    String steps = "* GROUPBY 0 REDUCE COUNT 0 AS c REDUCE SUM 1 @n AS s REDUCE MIN 1 @n AS lo REDUCE MAX 1 @n AS hi"
        + " REDUCE AVG 1 @n AS a REDUCE STDDEV 1 @n AS d REDUCE QUANTILE 2 @n 0.5 AS q REDUCE TOLIST 1 @n AS l"
        + " REDUCE COUNT_DISTINCT 1 @n AS u REDUCE FIRST_VALUE 4 @n BY @n DESC AS f REDUCE RANDOM_SAMPLE 2 @n 2 AS r"
        + " GROUPBY 10 @c @s @lo @hi @a @d @q @u @f @r REDUCE FIRST_VALUE 1 @l AS l"
        + " GROUPBY 10 @c @s @lo @hi @a @d @q @u @f @c REDUCE FIRST_VALUE 1 @l AS l REDUCE COUNT_DISTINCT 1 @r AS r";
    Aggregation aggregation = new Aggregation(
        Syntax.argsOf(Stream.of(steps.split(" ", -1)).map(Bytes::of).toList()), schema);
    PartialAggregation merged = aggregation.partial(new SearchBudget(60_000)).orElseThrow();
    for (List<String> numbers : List.of(List.of("9", "2"), List.<String>of(), List.of("4", "1", "14"))) {
      PartialAggregation leader = aggregation.partial(new SearchBudget(60_000)).orElseThrow();
      numbers.forEach(n -> leader.add(new Hit(Bytes.of(n), 0, 0, null, Map.of(Bytes.of("n"), Bytes.of(n)))));
      merged.merge(new RowReader(leader.write(new RowWriter()).toArray()));
    }
    assertThat(merged.finish().rows()).map(row -> show(Reply.array(row.keysAndValues())))
        .containsExactly("(c 5 s 30 lo 1 hi 14 a 6 d 5.4313902456 q 4 u 5 f 14 l (1 14 2 4 9) r 2)");
  }

  private static String show(Reply reply) {
    return reply instanceof Reply.Array(List<Reply> items)
        ? items.stream().map(PartialAggregationTest::show).collect(Collectors.joining(" ", "(", ")"))
        : Bytes.of(((Reply.Bulk) reply).bytes()).utf8();
  }
}
