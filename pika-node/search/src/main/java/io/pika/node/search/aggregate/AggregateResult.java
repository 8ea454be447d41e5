package io.pika.node.search.aggregate;

import io.pika.node.search.query.ParsedSearch;
import io.pika.node.search.query.SearchBudget;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rows that an aggregation returns, or one page of them.
 *
 * @param total the number of rows after the last step that filters or groups
 */
public record AggregateResult(long total, List<Reply.Map> rows) {
  /** Runs the steps. The total is that before them. */
  static AggregateResult of(List<Step> steps, List<ResultRow> input, long total, SearchBudget budget) {
    List<ResultRow> rows = input;
    long counted = total;
    for (Step step : steps) {
      budget.spend(rows.size());
      rows = step.apply(rows);
      counted = step instanceof Step.Filter || step instanceof Grouping ? rows.size() : counted;
    }
    return new AggregateResult(counted, rows.stream().map(ResultRow::reply).toList());
  }

  /** The reply of FT.HYBRID. */
  public Reply hybridReply(long tookMs) {
    return Reply.map(Reply.simple("total_results"), Reply.of(total), Reply.simple("results"),
        Reply.array(rows),
        Reply.simple("warnings"), Reply.EMPTY_ARRAY, Reply.simple("execution_time"),
        Reply.doubleNumber((double) tookMs));
  }

  public Reply reply() {
    return new Reply.ByProtocol(
        Reply.array(Stream.<Reply>concat(Stream.of(Reply.of(total)), rows.stream()).toList()),
        ParsedSearch.asMap(total,
            rows.stream().map(each -> List.<Reply>of(Reply.simple("extra_attributes"), each)).toList()));
  }
}
