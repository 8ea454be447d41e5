package io.pika.node.search.aggregate;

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
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A parsed FT.AGGREGATE. A field of the schema that a step uses is loaded without LOAD. */
public final class Aggregation implements ParsedSearch {
  private static final String KEY = "__key";
  private static final String SCORE = "__score";
  private static final int MAX_STEPS = 64;
  private static final int DEFAULT_SORTED_ROWS = 10;

  private final Schema schema;
  private final List<Column> columns = new ArrayList<>();
  private final Set<Detail> details = EnumSet.noneOf(Detail.class);
  private final List<UnaryOperator<List<ResultRow>>> steps = new ArrayList<>();
  /** The properties that rows have at the step that is being parsed. */
  private final Set<String> known = new HashSet<>();
  /** Properties that must turn out to be distances, which the query names. */
  private final Set<String> unresolved = new TreeSet<>();
  private final Retrieval retrieval;
  private boolean isGrouped;
  /** The steps up to the last one that changes the total. */
  private int countedSteps;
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
  }

  private void takeStep(Args args, QueryOptions options) {
    String word = args.takeUpper();
    switch (word) {
      case "LOAD" -> takeLoad(args);
      case "GROUPBY" -> takeGroup(args);
      case "SORTBY" -> takeSort(args);
      case "ADDSCORES" -> {
        details.add(Detail.SCORES);
        known.add(SCORE);
      }
      case "APPLY" -> {
        String source = args.takeText();
        Expression expression = ExpressionParser.parse(source, this::use);
        String name = args.takeIf("AS") ? args.takeText() : source;
        known.add(name);
        steps.add(rows -> rows.stream().map(row -> row.with(name, expression.of(row))).toList());
      }
      case "FILTER" -> {
        Expression condition = ExpressionParser.parse(args.takeText(), this::use);
        steps.add(rows -> rows.stream().filter(row -> Values.isTrue(condition.of(row))).toList());
        countedSteps = steps.size();
      }
      case "LIMIT" -> {
        if (defaultLimitStep >= 0) {
          steps.set(defaultLimitStep, rows -> rows);
        }
        addLimit(ParsedSearch.takeCount(args), ParsedSearch.takeCount(args));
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
      return;
    }
    Column.takeAll(Syntax.counted(args), Retrieval::withoutAt).stream()
        .filter(column -> known.add(column.name())).forEach(columns::add);
  }

  private void addLimit(int offset, int count) {
    steps.add(rows -> rows.stream().skip(offset).limit(count).toList());
  }

  private void takeSort(Args args) {
    Comparator<ResultRow> order = takeOrder(Syntax.counted(args), this::use);
    steps.add(rows -> rows.stream().sorted(order).toList());
    int max = args.takeIf("MAX") ? ParsedSearch.takeCount(args) : 0;
    defaultLimitStep = max == 0 ? steps.size() : -1;
    addLimit(0, max == 0 ? DEFAULT_SORTED_ROWS : max);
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
    steps.add(new Grouping(by, reducers)::apply);
    countedSteps = steps.size();
  }

  @Override
  public Retrieval retrieval() {
    return retrieval;
  }

  @Override
  public Reply reply(long matches, List<Hit> hits, SearchBudget budget) {
    Set<String> numeric = new HashSet<>(retrieval.query().distances());
    for (Column column : columns) {
      Field field = schema.field(column.source());
      if (field != null && field.type() == Field.Type.NUMERIC) {
        numeric.add(column.name());
      }
    }
    List<ResultRow> rows = hits.stream().map(hit -> toRow(hit, numeric, budget)).toList();
    int total = rows.size();
    for (int i = 0; i < steps.size(); i++) {
      budget.spend(rows.size());
      rows = steps.get(i).apply(rows);
      total = i < countedSteps ? rows.size() : total;
    }
    List<Reply> results = rows.stream().map(ResultRow::reply).toList();
    return new Reply.ByProtocol(
        Reply.array(Stream.concat(Stream.of(Reply.of(total)), results.stream()).toList()),
        ParsedSearch.asMap(total,
            results.stream().map(each -> List.of(Reply.simple("extra_attributes"), each)).toList()));
  }

  /** Moves the hit's fields into the row. */
  private ResultRow toRow(Hit hit, Set<String> numeric, SearchBudget budget) {
    ResultRow row = new ResultRow(budget);
    if (details.contains(Detail.SCORES)) {
      row.with(SCORE, hit.score());
    }
    budget.hold(-hit.fieldBytes());
    hit.fields().forEach((name, value) -> row.with(name.utf8(),
        numeric.contains(name.utf8()) && !Double.isNaN(Values.number(value))
            ? (Object) Values.number(value)
            : value));
    hit.fields().clear();
    return row;
  }
}
