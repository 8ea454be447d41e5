package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.query.DocumentSearch;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.Query;
import io.pika.node.search.query.QueryOptions;
import io.pika.node.search.query.Retrieval.Column;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** A parsed FT.HYBRID. The leaders see two ordinary searches. The client's node fuses their hits and runs the steps. */
public final class HybridSearch {
  private final Schema schema;
  private final Pipeline pipeline;
  private final String text;
  private final VectorClause vector;
  /** The arguments that both searches get. */
  private final List<Bytes> shared = new ArrayList<>();
  private final QueryOptions options;
  private Fusion fusion = Fusion.DEFAULT;
  private String textAlias = "";
  private boolean hasLoad;

  /** Reads what follows the index's name. */
  public HybridSearch(Args args, Schema schema) {
    this.schema = schema;
    this.pipeline = new Pipeline(schema);
    share("DIALECT", "2");
    args.takeIf("2");
    if (!args.takeIf("SEARCH")) {
      throw new RefusalException("ERR FT.HYBRID takes a SEARCH clause and then a VSIM clause");
    }
    this.text = args.takeText();
    while (!args.takeIf("VSIM")) {
      String word = args.takeUpper();
      switch (word) {
        case "SCORER" -> share(word, args.takeText());
        case "YIELD_SCORE_AS" -> textAlias = args.takeText();
        default -> throw Syntax.unsupported("argument of SEARCH", word);
      }
    }
    this.vector = new VectorClause(args, schema);
    takeRest(args);
    pipeline.finish(List.of(textAlias, vector.alias(), scoreName()));
    shareColumns();
    checkedAlone(vector.filter());
    this.options = checkedAlone(text);
  }

  private void takeRest(Args args) {
    boolean hasDefaultLimit = true;
    boolean isSorted = false;
    while (args.hasNext()) {
      String word = args.takeUpper();
      switch (word) {
        case "COMBINE" -> fusion = Fusion.take(args);
        case "NOSORT" -> hasDefaultLimit = false;
        case "TIMEOUT" -> share(word, args.takeText());
        case "PARAMS" -> {
          List<Bytes> pairs = Syntax.rest(Syntax.counted(args));
          share(word, Integer.toString(pairs.size()));
          shared.addAll(pairs);
        }
        default -> {
          hasLoad |= word.equals("LOAD");
          isSorted |= word.equals("SORTBY");
          if (!pipeline.take(word, args)) {
            throw Syntax.unsupported("argument", word);
          }
        }
      }
    }
    if (hasDefaultLimit) {
      pipeline.page();
    } else if (isSorted) {
      throw new RefusalException("ERR NOSORT is not allowed with SORTBY");
    }
  }

  private void share(String... words) {
    Stream.of(words).map(Bytes::of).forEach(shared::add);
  }

  private void shareColumns() {
    List<Column> columns = new ArrayList<>(pipeline.columns());
    columns.removeIf(column -> List.of(Pipeline.KEY, scoreName()).contains(column.source()));
    if (pipeline.isWholeDocument() && schema.keyType() == Schema.KeyType.JSON) {
      columns.add(new Column("$", "$"));
    } else if (pipeline.isWholeDocument()) {
      // A search without RETURN gives a hash's fields under their own names.
      for (Column column : columns) {
        Field field = schema.field(column.source());
        String stored = field == null ? column.source() : field.identifier();
        if (!stored.equals(column.name())) {
          throw new RefusalException(
              "ERR LOAD * cannot rename " + Syntax.quoted(stored) + "; name the fields");
        }
      }
      return;
    }
    share("RETURN", Integer.toString(3 * columns.size()));
    columns.forEach(column -> share(column.source(), "AS", column.name()));
  }

  private QueryOptions checkedAlone(String query) {
    DocumentSearch search = DocumentSearch.parse(Syntax.argsOf(arguments(query)), schema);
    Query parsed = search.retrieval().query();
    if (parsed.knn() != null || !parsed.ranges().isEmpty()) {
      throw new RefusalException("ERR FT.HYBRID takes a vector only in its VSIM clause");
    }
    return search.retrieval().options();
  }

  private List<Bytes> arguments(String query, String... own) {
    List<String> words = new ArrayList<>(List.of(query, "LIMIT", "0", Integer.toString(fusion.window())));
    Collections.addAll(words, own);
    return Stream.concat(words.stream().map(Bytes::of), shared.stream()).toList();
  }

  private String scoreName() {
    return fusion.alias().isEmpty() ? Pipeline.SCORE : fusion.alias();
  }

  public QueryOptions options() {
    return options;
  }

  /**
   * Runs both searches and the steps.
   *
   * @param search runs an FT.SEARCH with these arguments after the index's name, and returns its hits in order
   */
  public AggregateResult run(Function<List<Bytes>, List<Hit>> search, SearchBudget budget) {
    Map<Bytes, ResultRow> rows = new LinkedHashMap<>();
    int rank = 0;
    for (Hit hit : firstOf(search.apply(arguments(text)))) {
      add(rows, hit, fusion.part(++rank, fusion.textWeight() * hit.score()), budget);
      show(rows, hit, textAlias, hit.score());
    }
    budget.checkTime();
    rank = 0;
    for (Hit hit : firstOf(
        search.apply(arguments(vector.query(fusion.window()), "SORTBY", VectorClause.DISTANCE)))) {
      double similarity = vector.similarity(Values.number(hit.sortValue()));
      hit.fields().remove(Bytes.of(VectorClause.DISTANCE));
      add(rows, hit, fusion.part(++rank, fusion.vectorWeight() * similarity), budget);
      show(rows, hit, vector.alias(), similarity);
    }
    List<String> keyNames = namesOf(Pipeline.KEY, hasLoad ? List.of() : List.of(Pipeline.KEY));
    boolean showsScore = !hasLoad || !fusion.alias().isEmpty() || pipeline.expects(Pipeline.SCORE);
    List<String> scoreNames = namesOf(scoreName(), showsScore ? List.of(scoreName()) : List.of());
    rows.forEach((key, row) -> {
      keyNames.forEach(name -> row.with(name, key));
      scoreNames.forEach(name -> row.with(name, -row.rank().place()));
    });
    return AggregateResult.of(pipeline.steps(),
        rows.values().stream().sorted(Comparator.comparing(ResultRow::rank)).toList(), rows.size(), budget);
  }

  /** Every leader returns a whole window. */
  private List<Hit> firstOf(List<Hit> hits) {
    return hits.subList(0, Math.min(hits.size(), fusion.window()));
  }

  /** A row's place is its negated score. */
  private void add(Map<Bytes, ResultRow> rows, Hit hit, double score, SearchBudget budget) {
    budget.hold(-hit.bytes() - hit.fieldBytes());
    ResultRow row = rows.computeIfAbsent(hit.key(),
        key -> pipeline.fill(new ResultRow(new Rank(0, key), budget), hit));
    row.rerank(new Rank(row.rank().place() - score, hit.key()));
  }

  private static void show(Map<Bytes, ResultRow> rows, Hit hit, String alias, double score) {
    if (!alias.isEmpty()) {
      rows.computeIfPresent(hit.key(), (_, row) -> row.with(alias, score));
    }
  }

  /** The names under which rows have the key or the combined score, which the leaders do not load. */
  private List<String> namesOf(String source, List<String> implied) {
    return Stream.concat(implied.stream(),
        pipeline.columns().stream().filter(column -> column.source().equals(source)).map(Column::name))
        .toList();
  }
}
