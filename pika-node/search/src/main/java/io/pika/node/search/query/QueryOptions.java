package io.pika.node.search.query;

import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/** The options that FT.SEARCH and FT.AGGREGATE share. They are set while the command is parsed. */
public final class QueryOptions {
  final Schema schema;
  final Map<String, byte[]> parameters = new HashMap<>();
  /** Clauses from FILTER and GEOFILTER. */
  final List<Clause> filters = new ArrayList<>();
  Analyzer analyzer;
  List<Field> textFields;
  Clause.Proximity proximity = Clause.Proximity.ANY;
  boolean isVerbatim;
  private int dialect = 1;
  private long timeoutMs = SearchBudget.MAX_MILLIS;
  private Scoring.Scorer scorer = Scoring.Scorer.BM25STD;

  public QueryOptions(Schema schema) {
    this.schema = schema;
    this.analyzer = schema.analyzer();
    this.textFields = schema.fields().stream()
        .filter(field -> field.type() == Field.Type.TEXT && !field.has(Field.Option.NOINDEX)).toList();
  }

  /** Reads an option's values, or refuses it by name. */
  public void take(String option, Args args) {
    switch (option) {
      case "PARAMS" -> {
        for (Args pairs = Syntax.counted(args); pairs.hasNext();) {
          parameters.put(pairs.takeText(), pairs.takeBytes());
        }
      }
      case "DIALECT" -> dialect = (int) args.takeLong(1, 4, Reply.error("ERR DIALECT must be from 1 to 4"));
      case "TIMEOUT" -> timeoutMs = args.takeLong(0, Long.MAX_VALUE, Reply.NOT_AN_INTEGER);
      case "SCORER" -> scorer = Syntax.choice(Scoring.Scorer.class, "scorer", args.takeText());
      // The count is always exact.
      case "WITHCOUNT", "WITHOUTCOUNT" -> {
      }
      case "VERBATIM" -> isVerbatim = true;
      case "LANGUAGE" -> analyzer = analyzer.in(args.takeText());
      case "NOSTOPWORDS" -> analyzer = new Analyzer(analyzer.language(), Set.of());
      case "SLOP" -> proximity = withSlop(proximity, (double) args.takeLong());
      case "INORDER" -> proximity = new Clause.Proximity(proximity.slop(), true);
      case "INFIELDS" -> textFields = Syntax.rest(Syntax.counted(args)).stream().distinct()
          .map(name -> field(name.utf8(), Field.Type.TEXT)).toList();
      case "FILTER" -> filters
          .add(Bounds.range(field(args.takeText(), Field.Type.NUMERIC), args.takeText(), args.takeText()));
      case "GEOFILTER" -> filters.add(Bounds.circle(field(args.takeText(), Field.Type.GEO), args::takeText));
      default -> throw Syntax.unsupported("argument", option);
    }
  }

  static Clause.Proximity withSlop(Clause.Proximity proximity, double slop) {
    return new Clause.Proximity(slop < 0 ? Integer.MAX_VALUE : (int) slop, proximity.inOrder());
  }

  Field field(String name) {
    Field field = schema.field(name);
    if (field == null) {
      throw new RefusalException("ERR Unknown field " + Syntax.quoted(name));
    }
    return field;
  }

  Field field(String name, Field.Type type) {
    Field field = field(name);
    if (field.type() != type) {
      throw new RefusalException(
          "ERR Expected a " + type + " field, but " + Syntax.quoted(name) + " is " + field.type());
    }
    return field;
  }

  public int dialect() {
    return dialect;
  }

  /** Whether a JSON path is returned as the array of its matches. */
  public boolean returnsAllMatches() {
    return dialect >= 3 && schema.keyType() == Schema.KeyType.JSON;
  }

  public Scoring.Scorer scorer() {
    return scorer;
  }

  /** See {@link SearchBudget#SearchBudget(long, LongConsumer)}. */
  public SearchBudget newBudget(LongConsumer holds) {
    return new SearchBudget(
        timeoutMs == 0 ? SearchBudget.MAX_MILLIS : Math.min(timeoutMs, SearchBudget.MAX_MILLIS), holds);
  }
}
