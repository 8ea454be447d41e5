package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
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
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A parsed FT.AGGREGATE. A field of the schema that a step uses is loaded without LOAD, and is then case-folded if it is sortable. */
public final class Aggregation implements ParsedSearch {
  private static final String KEY = "__key";
  private static final String SCORE = "__score";
  /** Starts the name of a property that keeps a folded field's own value until a later LOAD. */
  private static final String UNFOLDED = "\0";
  private static final int MAX_STEPS = 64;
  private static final int DEFAULT_SORTED_ROWS = 10;

  private final Schema schema;
  private final List<Column> columns = new ArrayList<>();
  private final Set<Detail> details = EnumSet.noneOf(Detail.class);
  private final List<Step> steps = new ArrayList<>();
  /** The properties that rows have at the step that is being parsed. */
  private final Set<String> known = new HashSet<>();
  /** Properties that must turn out to be distances, which the query names. */
  private final Set<String> unresolved = new TreeSet<>();
  /** The sortable fields that a step uses before any LOAD of them. */
  private final Set<String> folded = new TreeSet<>();
  /** Those of them that a later LOAD names. */
  private final Set<String> reloaded = new TreeSet<>();
  private final Set<String> numeric = new HashSet<>();
  private final Retrieval retrieval;
  private @Nullable CursorOptions cursor;
  private boolean isGrouped;
  /** The step that cuts a SORTBY without MAX, which a later LIMIT replaces; -1 if there is none. */
  private int defaultLimitStep = -1;

  /** Reads what follows the index's name. */
  public Aggregation(Args args, Schema schema) {
    this.schema = schema;
    String text = args.takeText();
    QueryOptions options = new QueryOptions(schema);
    while (args.hasNext()) {
      takeStep(args, options);
      Syntax.checkLimit(steps.size(), MAX_STEPS, "steps");
    }
    Query query = QueryParser.parse(text, options);
    unresolved.removeIf(query::yields);
    if (!unresolved.isEmpty() && !details.contains(Detail.WHOLE_DOCUMENT)) {
      throw Retrieval.unknownProperty(unresolved.iterator().next());
    }
    columns.addAll(0, query.distances().stream().map(name -> new Column(name, name)).toList());
    this.retrieval = new Retrieval(query, options, null, "", Values.Direction.ASC, Integer.MAX_VALUE, columns,
        details);
    numeric.addAll(query.distances());
    for (Column column : columns) {
      Field field = schema.field(column.source());
      if (field != null && field.type() == Field.Type.NUMERIC) {
        numeric.add(column.name());
      }
    }
  }

  private void takeStep(Args args, QueryOptions options) {
    String word = args.takeUpper();
    switch (word) {
      case "LOAD" -> takeLoad(args);
      case "GROUPBY" -> takeGroup(args);
      case "SORTBY" -> takeSort(args);
      case "WITHCURSOR" -> cursor = CursorOptions.take(args);
      case "ADDSCORES" -> {
        details.add(Detail.SCORES);
        known.add(SCORE);
      }
      case "APPLY" -> {
        String source = args.takeText();
        Expression expression = ExpressionParser.parse(source, this::use);
        String name = args.takeIf("AS") ? args.takeText() : source;
        known.add(name);
        steps.add(new Step.Apply(row -> row.with(name, expression.of(row))));
      }
      case "FILTER" -> {
        Expression condition = ExpressionParser.parse(args.takeText(), this::use);
        steps.add(new Step.Filter(row -> Values.isTrue(condition.of(row))));
      }
      case "LIMIT" -> {
        if (defaultLimitStep >= 0) {
          steps.remove(defaultLimitStep);
          defaultLimitStep = -1;
        }
        steps.add(new Step.Limit(ParsedSearch.takeCount(args), ParsedSearch.takeCount(args)));
      }
      default -> options.take(word, args);
    }
  }

  private String use(String property) {
    String name = Retrieval.withoutAt(property);
    if (known.add(name)) {
      if (isGrouped) {
        throw Retrieval.unknownProperty(name);
      } else if (schema.field(name) == null && !name.equals(KEY)) {
        unresolved.add(name);
      } else {
        columns.add(new Column(name, name));
        if (schema.field(name) instanceof Field field && field.isNormalized()
            && !details.contains(Detail.WHOLE_DOCUMENT)) {
          folded.add(name);
        }
      }
    }
    return name;
  }

  private void takeLoad(Args args) {
    if (isGrouped) {
      throw new RefusalException("ERR LOAD cannot be applied after GROUPBY");
    }
    if (args.takeIf("*")) {
      details.add(Detail.WHOLE_DOCUMENT);
      folded.forEach(this::reload);
      return;
    }
    for (Column column : Column.takeAll(Syntax.counted(args), Retrieval::withoutAt)) {
      if (known.add(column.name())) {
        columns.add(column);
      } else if (folded.contains(column.name()) && column.source().equals(column.name())) {
        reload(column.name());
      }
    }
  }

  private void reload(String name) {
    if (reloaded.add(name)) {
      steps.add(new Step.Apply(row -> row.rename(UNFOLDED + name, name)));
    }
  }

  private void takeSort(Args args) {
    Comparator<ResultRow> order = takeOrder(Syntax.counted(args), this::use);
    steps.add(new Step.Sort(order));
    int max = args.takeIf("MAX") ? ParsedSearch.takeCount(args) : 0;
    defaultLimitStep = max == 0 ? steps.size() : -1;
    steps.add(new Step.Limit(0, max == 0 ? DEFAULT_SORTED_ROWS : max));
    args.takeIf("WITHCOUNT");
  }

  /** Reads {@code property [ASC|DESC] ...}. */
  static Comparator<ResultRow> takeOrder(Args args, UnaryOperator<String> properties) {
    Syntax.checkLimit(args.remaining(), MAX_STEPS, "arguments of a sort order");
    String name = properties.apply(args.takeText());
    Values.Direction direction = Values.Direction.take(args);
    Comparator<ResultRow> first = (one, other) -> direction.compare(one.get(name), other.get(name));
    return args.hasNext() ? first.thenComparing(takeOrder(args, properties)) : first;
  }

  private void takeGroup(Args args) {
    List<String> by = Syntax.rest(Syntax.counted(args)).stream().map(name -> use(name.utf8())).toList();
    Syntax.checkLimit(by.size(), MAX_STEPS, "grouped properties");
    List<Reducer> reducers = new ArrayList<>();
    while (args.takeIf("REDUCE")) {
      reducers.add(Reducer.parse(args, this::use));
    }
    isGrouped = true;
    known.retainAll(by);
    reducers.forEach(reducer -> known.add(reducer.name()));
    steps.add(new Grouping(by, reducers));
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
        ? PartialAggregation.of(steps, hit -> toRow(hit, budget), budget)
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
    return AggregateResult.of(steps, rows, rows.size(), budget);
  }

  @Override
  public Reply reply(long matches, List<Hit> hits, SearchBudget budget) {
    return run(hits, budget).reply();
  }

  private ResultRow toRow(Hit hit, SearchBudget budget) {
    ResultRow row = new ResultRow(new Rank(-hit.score(), hit.key()), budget);
    if (details.contains(Detail.SCORES)) {
      row.with(SCORE, hit.score());
    }
    hit.fields().forEach((name, value) -> put(row, name.utf8(), value));
    return row;
  }

  private void put(ResultRow row, String name, Bytes value) {
    if (reloaded.contains(name)) {
      row.with(UNFOLDED + name, value);
    }
    if (folded.contains(name)) {
      row.budget().spend(value.size());
      row.with(name, Bytes.of(Analyzer.foldFully(value.utf8())));
    } else {
      double number = numeric.contains(name) ? Values.number(value) : Double.NaN;
      row.with(name, Double.isNaN(number) ? value : number);
    }
  }
}
