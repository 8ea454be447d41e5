package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.ParsedSearch;
import io.pika.node.search.query.QueryOptions;
import io.pika.node.search.query.Retrieval;
import io.pika.node.search.query.Retrieval.Column;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The steps of FT.AGGREGATE or FT.HYBRID, and the fields that they need. A field of the schema that a step uses is loaded without LOAD, and is
 * then case-folded if it is sortable.
 */
final class Pipeline {
  static final String KEY = "__key";
  static final String SCORE = "__score";
  /** Starts the name of a property that keeps a field's own value while steps use another form of it. */
  private static final String HIDDEN = "\0";
  private static final int MAX_STEPS = 64;

  private final Schema schema;
  private final List<Column> columns = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  /** The properties that rows have at the step that is being parsed. */
  private final Set<String> known = new HashSet<>();
  /** Properties that must turn out to be scores or distances, which the query names. */
  private final Set<String> unresolved = new TreeSet<>();
  /** The sortable fields that a step uses before any LOAD of them. */
  private final Set<String> folded = new TreeSet<>();
  /** Those of them that a later LOAD names. */
  private final Set<String> reloaded = new TreeSet<>();
  /** The sortable JSON fields that a step uses before any LOAD of them, and all names that a LOAD has. */
  private final Set<String> sortableJson = new HashSet<>();
  private final Set<String> loaded = new HashSet<>();
  private final Set<String> numeric = new HashSet<>();
  /** The properties that steps have added after the page step. */
  private final Set<String> addedAfterPage = new HashSet<>();
  /** The properties that steps read, and those that they set. */
  private final Set<String> used = new HashSet<>();
  private final Set<String> applied = new HashSet<>();
  private boolean isWholeDocument;
  private boolean isGrouped;
  /** The position of the page step that follows the last GROUPBY; -1 if there is none. */
  private int pageStep = -1;
  private boolean isPageSorted;
  /** After LIMIT 0 0, no later step brings rows back. */
  private boolean isCountOnly;

  Pipeline(Schema schema) {
    this.schema = schema;
  }

  /** Reads a step. Returns false if the word starts none. */
  boolean take(String word, Args args) {
    switch (word) {
      case "LOAD" -> takeLoad(args);
      case "GROUPBY" -> takeGroup(args);
      case "SORTBY" -> takeSort(args);
      case "APPLY" -> takeApply(args);
      case "FILTER" -> {
        Expression condition = ExpressionParser.parse(args.takeText(), this::use);
        steps.add(new Step.Filter(row -> Values.isTrue(condition.of(row))));
      }
      case "LIMIT" -> {
        Step.Page page = page();
        steps.set(pageStep,
            new Step.Page(page.order(), ParsedSearch.takeCount(args), ParsedSearch.takeCount(args)));
        isCountOnly |= page().count() == 0;
      }
      default -> {
        return false;
      }
    }
    Syntax.checkLimit(steps.size(), MAX_STEPS, "steps");
    return true;
  }

  /** Adds the step if there is none. As in Redis, a SORTBY and a LIMIT without a GROUPBY between them act together, where the first stands. */
  Step.Page page() {
    if (pageStep < 0) {
      pageStep = steps.size();
      isPageSorted = false;
      addedAfterPage.clear();
      steps.add(Step.Page.FIRST_TEN);
    }
    return (Step.Page) steps.get(pageStep);
  }

  private void takeApply(Args args) {
    String source = args.takeText();
    Expression expression = ExpressionParser.parse(source, this::use);
    String name = args.takeIf("AS") ? args.takeText() : source;
    applied.add(name);
    if (known.add(name)) {
      addedAfterPage.add(name);
    }
    steps.add(new Step.Apply(row -> row.with(name, expression.of(row))));
  }

  private String use(String property) {
    String name = Retrieval.withoutAt(property);
    used.add(name);
    if (known.add(name)) {
      if (isGrouped) {
        throw Retrieval.unknownProperty(name);
      } else if (schema.field(name) == null && !name.equals(KEY)) {
        unresolved.add(name);
      } else {
        columns.add(new Column(name, name));
        Field field = schema.field(name);
        if (field != null && field.isNormalized() && !isWholeDocument) {
          folded.add(name);
        } else if (field != null && field.path() != null && field.has(Field.Option.SORTABLE)) {
          sortableJson.add(name);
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
      isWholeDocument = true;
      folded.forEach(this::reload);
      return;
    }
    for (Column column : Column.takeAll(Syntax.counted(args), Retrieval::withoutAt)) {
      loaded.add(column.name());
      if (known.add(column.name())) {
        columns.add(column);
      } else if (folded.contains(column.name()) && column.source().equals(column.name())) {
        reload(column.name());
      }
    }
  }

  private void reload(String name) {
    if (reloaded.add(name)) {
      steps.add(new Step.Apply(row -> row.rename(HIDDEN + name, name)));
    }
  }

  private void takeSort(Args args) {
    Args keys = Syntax.counted(args);
    int max = args.takeIf("MAX") ? ParsedSearch.takeCount(args) : -1;
    if (!keys.hasNext() && max <= 0) {
      return;
    }
    // A second SORTBY sorts the result of the first.
    pageStep = isPageSorted ? -1 : pageStep;
    Step.Page page = page();
    isPageSorted = keys.hasNext();
    // MAX 0 takes back the count of an earlier LIMIT.
    int count = max == 0 && page.offset() == 0 ? Step.Page.FIRST_TEN.count() : max;
    steps.set(pageStep,
        new Step.Page(isPageSorted ? takeOrder(keys, this::useInPage, Pipeline::withNullLeast) : page.order(),
            page.offset(), count < 0 ? page.count() : count));
  }

  /** Missing values come last in both directions. */
  private static Comparator<ResultRow> withNullLeast(String name, Values.Direction direction) {
    int placeOfNull = direction == Values.Direction.ASC ? -1 : 1;
    return Comparator
        .<ResultRow>comparingInt(row -> row.get(name) != null ? 0 : row.has(name) ? placeOfNull : 2)
        .thenComparing(withNullLast(name, direction));
  }

  static Comparator<ResultRow> withNullLast(String name, Values.Direction direction) {
    return (one, other) -> direction.compare(one.get(name), other.get(name));
  }

  private String useInPage(String property) {
    String name = use(property);
    if (addedAfterPage.contains(name)) {
      throw Retrieval.unknownProperty(name);
    }
    return name;
  }

  /** Reads {@code property [ASC|DESC] ...}. */
  static Comparator<ResultRow> takeOrder(Args args, UnaryOperator<String> properties,
      BiFunction<String, Values.Direction, Comparator<ResultRow>> order) {
    Syntax.checkLimit(args.remaining(), MAX_STEPS, "arguments of a sort order");
    Comparator<ResultRow> first = order.apply(properties.apply(args.takeText()), Values.Direction.take(args));
    return args.hasNext() ? first.thenComparing(takeOrder(args, properties, order)) : first;
  }

  private void takeGroup(Args args) {
    List<String> by = Syntax.rest(Syntax.counted(args)).stream().map(name -> use(name.utf8())).toList();
    Syntax.checkLimit(by.size(), MAX_STEPS, "grouped properties");
    List<Reducer> reducers = new ArrayList<>();
    while (args.takeIf("REDUCE")) {
      reducers.add(Reducer.parse(args, this::use));
    }
    isGrouped = true;
    pageStep = -1;
    known.retainAll(by);
    reducers.forEach(reducer -> known.add(reducer.name()));
    reducers.forEach(reducer -> applied.add(reducer.name()));
    steps.add(new Grouping(by, reducers));
  }

  /** Ends the parsing. The names are those of the numbers that the query gives each row. */
  void finish(Collection<String> yielded) {
    for (String name : unresolved) {
      if (!yielded.contains(name) && !isWholeDocument) {
        throw Retrieval.unknownProperty(name);
      }
    }
    if (isCountOnly) {
      steps.add(new Step.Page(Step.Page.FIRST_TEN.order(), 0, 0));
    }
    numeric.addAll(yielded);
    for (Column column : List.copyOf(columns)) {
      Field field = schema.field(column.source());
      if (field != null && field.type() == Field.Type.NUMERIC) {
        numeric.add(column.name());
      } else if (field == null && schema.keyType() == Schema.KeyType.JSON && column.source().startsWith("$")
          && used.contains(column.name())) {
        // Only the document tells whether such a path has a number or a string of digits.
        columns.add(new Column(column.source(), Column.NUMBER + column.name()));
      }
    }
  }

  /** Steps compute with the first value of a JSON field if it is sortable and not loaded, or is returned as the array of its matches. */
  void computeWithFirstValues(QueryOptions options) {
    List<Column> shown = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      String name = column.name();
      boolean isSortable = sortableJson.contains(name);
      if (isSortable || (options.returnsAllMatches() && used.contains(name))) {
        columns.set(i,
            new Column(column.source(), name, isSortable ? Column.Form.SORT_VALUE : Column.Form.FIRST_VALUE));
        if ((options.returnsAllMatches() || loaded.contains(name)) && known.contains(name)
            && !applied.contains(name)) {
          keepInGroups(HIDDEN + name);
          shown.add(new Column(column.source(), HIDDEN + name));
          steps.add(new Step.Apply(row -> row.rename(HIDDEN + name, name)));
        }
      }
    }
    columns.addAll(shown);
  }

  /** A group gets the value of its first row. */
  private void keepInGroups(String name) {
    Reducer first = Reducer.parse(
        Syntax.argsOf(Stream.of("FIRST_VALUE", "1", name, "AS", name).map(Bytes::of).toList()), each -> each);
    steps.replaceAll(step -> step instanceof Grouping(List<String> by, List<Reducer> reducers)
        ? new Grouping(by, Stream.concat(reducers.stream(), Stream.of(first)).toList())
        : step);
  }

  List<Step> steps() {
    return steps;
  }

  List<Column> columns() {
    return columns;
  }

  boolean isWholeDocument() { return isWholeDocument; }

  /** Whether a step uses this property, which is neither loaded nor a field. */
  boolean expects(String name) {
    return unresolved.contains(name);
  }

  /** Adds the hit's fields to its row. */
  ResultRow fill(ResultRow row, Hit hit) {
    hit.fields().forEach((name, value) -> put(row, name.utf8(), value));
    return row;
  }

  private void put(ResultRow row, String name, Bytes value) {
    if (name.startsWith(Column.NUMBER)) {
      double number = Values.number(value);
      // A leader of 0.3.0 also sends other values.
      row.with(name.substring(Column.NUMBER.length()), Double.isNaN(number) ? value : number);
      return;
    }
    if (reloaded.contains(name)) {
      row.with(HIDDEN + name, value);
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
