package io.pika.node.search.query;

import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import java.util.stream.Stream;

/** A parsed FT.SEARCH or FT.AGGREGATE. Leaders run its retrieval, and the client's node builds the reply. */
public interface ParsedSearch {
  Retrieval retrieval();

  /** The hits are in the retrieval's order. The total also counts those that were not needed. */
  Reply reply(long total, List<Hit> hits, SearchBudget budget);

  /** The RESP3 form of both commands. Each result is a list of names and values. */
  static Reply asMap(long total, List<List<Reply>> results) {
    return Reply.map(Reply.simple("attributes"), Reply.EMPTY_ARRAY, Reply.simple("format"),
        Reply.simple("STRING"),
        Reply.simple("results"), Reply.array(results.stream()
            .map(each -> Reply.map(
                Stream.concat(each.stream(), Stream.of(Reply.simple("values"), Reply.EMPTY_ARRAY)).toList()))
            .toList()),
        Reply.simple("total_results"), Reply.of(total), Reply.simple("warning"), Reply.EMPTY_ARRAY);
  }

  static int takeCount(Args args) {
    return (int) Math.min(Integer.MAX_VALUE / 2, args.takeLong(0, Long.MAX_VALUE, Reply.NOT_AN_INTEGER));
  }
}
