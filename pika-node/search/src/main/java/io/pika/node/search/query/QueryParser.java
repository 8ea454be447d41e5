package io.pika.node.search.query;

import io.pika.node.search.query.Clause.Proximity;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Syntax;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A recursive-descent parser for the operators and words of a query. In dialect 1, {@code |} binds more tightly than a space, and a field
 * or a negation extends over the words that follow it.
 */
public final class QueryParser {
  private static final String SEPARATORS = "#'=+<>!^.,&`/?";
  private static final int MAX_WORDS = 1024;
  private static final int MAX_FUZZINESS = 3;

  private final TextCursor in;
  private final QueryOptions options;
  private final FieldParser fields;
  private final List<Clause.Text> words = new ArrayList<>();

  private QueryParser(String text, QueryOptions options) {
    this.in = new TextCursor(text);
    this.options = options;
    this.fields = new FieldParser(in, options);
  }

  public static Query parse(String text, QueryOptions options) {
    return new QueryParser(text, options).query();
  }

  private Query query() {
    Clause filter = next() < 0 ? Clause.NONE : union(options.textFields);
    VectorQuery knn = in.take("=>") ? fields.knn() : null;
    in.expectEnd();
    if (!options.filters.isEmpty()) {
      filter = new Clause.And(Stream.concat(Stream.of(filter), options.filters.stream()).toList(),
          Proximity.ANY);
    }
    return new Query(filter, words, fields.ranges(), knn);
  }

  /** Skips the punctuation that only separates words. In dialect 1 that includes single quotes. */
  private int next() {
    while (SEPARATORS.indexOf(in.peek()) >= 0 && !in.sees("=>")
        && (options.dialect() == 1 || !in.seesQuote())) {
      in.skip();
    }
    return in.peek();
  }

  private Clause union(List<Field> scope) {
    return anyOf(() -> allOf(
        () -> options.dialect() == 1 ? anyOf(() -> unary(scope), _ -> true) : unary(scope),
        letter -> letter >= 0 && ")|=".indexOf(letter) < 0), _ -> true);
  }

  private Clause anyOf(Supplier<Clause> part, IntPredicate continues) {
    List<Clause> parts = new ArrayList<>();
    do {
      parts.add(part.get());
    } while (in.takeBefore("|", continues));
    return parts.size() == 1 ? parts.getFirst() : new Clause.Or(parts);
  }

  private Clause allOf(Supplier<Clause> part, IntPredicate continues) {
    List<Clause> parts = new ArrayList<>();
    do {
      parts.add(part.get());
    } while (continues.test(next()));
    return intersection(parts, options.proximity);
  }

  private static Clause intersection(List<Clause> parts, Proximity proximity) {
    List<Clause> kept = parts.stream().filter(part -> !part.equals(Clause.NONE)).toList();
    return kept.size() > 1 ? new Clause.And(kept, proximity) : kept.isEmpty() ? Clause.NONE : kept.getFirst();
  }

  private Clause unary(List<Field> scope) {
    return in.nested(() -> {
      if (next() == '-' && in.take("-")) {
        Clause inner = extended(() -> unary(scope));
        return inner.equals(Clause.NONE) ? inner : new Clause.Not(inner);
      }
      return in.take("~") ? new Clause.Maybe(unary(scope)) : withAttributes(primary(scope));
    });
  }

  private Clause extended(Supplier<Clause> part) {
    return options.dialect() == 1 && Analyzer.isWordPart(next())
        ? allOf(part, Analyzer::isWordPart)
        : part.get();
  }

  private Clause withAttributes(Clause plain) {
    Clause clause = plain;
    double weight = 1;
    for (Map.Entry<String, String> attribute : fields.attributes().entrySet()) {
      String value = attribute.getValue();
      switch (attribute.getKey()) {
        case "weight" -> weight = Math.clamp(Syntax.number(value), 0, Float.MAX_VALUE);
        case "slop" ->
          clause = withProximity(clause, old -> QueryOptions.withSlop(old, Syntax.number(value)));
        case "inorder" ->
          clause = withProximity(clause, old -> new Proximity(old.slop(), Boolean.parseBoolean(value)));
        default -> fields.setRangeAttribute(clause, attribute.getKey(), value);
      }
    }
    return weight == 1 ? clause : new Clause.Weighted(clause, weight);
  }

  private static Clause withProximity(Clause clause, UnaryOperator<Proximity> change) {
    return clause instanceof Clause.And and
        ? new Clause.And(and.parts(), change.apply(and.proximity()))
        : clause;
  }

  private Clause primary(List<Field> scope) {
    if (in.take("(")) {
      Clause inner = union(scope);
      in.expect(")");
      return inner;
    }
    if (in.take("@")) {
      return ofField();
    }
    if (in.take("ismissing(")) {
      return fields.missing();
    }
    if (in.seesQuote()) {
      String phrase = in.quoted();
      return intersection((phrase.isEmpty() ? List.of("") : options.analyzer.words(phrase)).stream()
          .map(word -> text(scope, new Term.Word(word, null))).toList(), Proximity.PHRASE);
    }
    if (in.peek() == '*' && !Analyzer.isWordPart(in.ahead(1)) && "$\\".indexOf(in.ahead(1)) < 0) {
      in.skip();
      return Clause.ALL;
    }
    Term term = in.peek() == '%' ? fuzzy() : fields.term(in::word, Analyzer::fold);
    if (term instanceof Term.Word(String word, _)) {
      return options.analyzer.stopWords().contains(word)
          ? Clause.NONE
          : text(scope,
              options.isVerbatim ? term : new Term.Word(word, options.analyzer.stemmer().apply(word)));
    }
    return text(scope, term);
  }

  private Clause ofField() {
    Set<String> names = new LinkedHashSet<>();
    do {
      names.add(in.word());
    } while (in.take("|"));
    Clause typed = names.size() == 1 ? fields.condition(names.iterator().next()) : null;
    if (typed != null) {
      return typed;
    }
    in.expect(":");
    List<Field> scope = names.stream().map(name -> options.field(name, Field.Type.TEXT))
        .filter(options.textFields::contains).toList();
    return extended(() -> anyOf(() -> unary(scope), Analyzer::isWordPart));
  }

  private Term fuzzy() {
    int distance = 0;
    while (distance < MAX_FUZZINESS && in.take("%")) {
      distance++;
    }
    String word = fields.orParameter(in::word);
    in.expect("%".repeat(distance));
    return new Term.Fuzzy(Analyzer.fold(word), distance);
  }

  private Clause text(List<Field> scope, Term term) {
    words.add(new Clause.Text(words.size(), scope, term));
    Syntax.checkLimit(words.size(), MAX_WORDS, "words in a query");
    return words.getLast();
  }
}
