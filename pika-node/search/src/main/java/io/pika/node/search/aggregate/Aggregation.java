package io.pika.node.search.aggregate;

import io.pika.node.search.query.Highlighting;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.ParsedSearch;
import io.pika.node.search.query.Query;
import io.pika.node.search.query.QueryOptions;
import io.pika.node.search.query.QueryParser;
import io.pika.node.search.query.Retrieval;
import io.pika.node.search.query.Retrieval.Column;
import io.pika.node.search.query.Retrieval.Detail;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.Schema;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A parsed FT.AGGREGATE. */
public final class Aggregation implements ParsedSearch {
  private final Pipeline pipeline;
  private final Retrieval retrieval;
  private @Nullable CursorOptions cursor;

  /** Reads what follows the index's name. */
  public Aggregation(Args args, Schema schema) {
    this.pipeline = new Pipeline(schema);
    String text = args.takeText();
    QueryOptions options = new QueryOptions(schema);
    Set<Detail> details = EnumSet.noneOf(Detail.class);
    while (args.hasNext()) {
      String word = args.takeUpper();
      if (word.equals("WITHCURSOR")) {
        cursor = CursorOptions.take(args);
      } else if (word.equals("ADDSCORES")) {
        details.add(Detail.SCORES);
      } else if (!pipeline.take(word, args)) {
        options.take(word, args);
      }
    }
    Query query = QueryParser.parse(text, options);
    List<String> yielded = new ArrayList<>(query.distances());
    if (details.contains(Detail.SCORES)) {
      yielded.add(Pipeline.SCORE);
    }
    pipeline.finish(yielded);
    pipeline.computeWithFirstValues(options);
    if (pipeline.isWholeDocument()) {
      details.add(Detail.WHOLE_DOCUMENT);
    }
    List<Column> columns = Stream
        .concat(query.distances().stream().map(name -> new Column(name, name)), pipeline.columns().stream())
        .toList();
    this.retrieval = new Retrieval(query, options, null, "", Values.Direction.ASC, Integer.MAX_VALUE, columns,
        details, new Highlighting());
  }

  @Override
  public Retrieval retrieval() {
    return retrieval;
  }

  /** Empty without WITHCURSOR. */
  public Optional<CursorOptions> cursor() {
    return Optional.ofNullable(cursor);
  }

  /** Empty if the leaders cannot condense their documents. The nearest neighbors, for example, are known only after the merge. */
  public Optional<PartialAggregation> partial(SearchBudget budget) {
    return retrieval.query().knn() == null
        ? PartialAggregation.of(pipeline.steps(), hit -> toRow(hit, budget), budget)
        : Optional.empty();
  }

  /** Runs all steps. The hits are in the retrieval's order, and their memory passes to the rows. */
  public AggregateResult run(List<Hit> hits, SearchBudget budget) {
    List<ResultRow> rows = new ArrayList<>();
    for (Hit hit : hits) {
      budget.hold(-hit.bytes() - hit.fieldBytes());
      rows.add(toRow(hit, budget));
      hit.fields().clear();
    }
    return AggregateResult.of(pipeline.steps(), rows, rows.size(), budget);
  }

  @Override
  public Reply reply(long matches, List<Hit> hits, SearchBudget budget) {
    return run(hits, budget).reply();
  }

  private ResultRow toRow(Hit hit, SearchBudget budget) {
    ResultRow row = new ResultRow(new Rank(-hit.score(), hit.key()), budget);
    if (retrieval.details().contains(Detail.SCORES)) {
      row.with(Pipeline.SCORE, hit.score());
    }
    return pipeline.fill(row, hit);
  }
}
