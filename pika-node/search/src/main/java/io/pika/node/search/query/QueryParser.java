package io.pika.node.search.query;

import io.pika.node.search.query.Clause.Proximity;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A recursive-descent parser for the operators and words of a query. In dialect 1, {@code |} binds more tightly than a space, except
 * between plain words. A field there covers a union, and {@code -} or {@code ~} most of what follows, as the precedences of Redis's grammar say.
 *
 * <p>An unquoted stop word is left out, as if it had not been written. No other condition is: one that cannot match makes its intersection empty.
 */
public final class QueryParser {
  private static final String SEPARATORS = "#'=+<>!^.,&`/?\\";
  private static final int MAX_WORDS = 1024;
  private static final int MAX_FUZZINESS = 3;
  /** A number is one word, with its sign and its point. So the minus in {@code model-4} is no negation. */
  private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");
  private static final Pattern NUMBER_OF_DIALECT_1 = Pattern.compile("-?\\d++(\\.\\d++)?([eE]-?\\d++)?");
  /** In a phrase of dialect 2 it is part of a word, with or without a backslash. */
  private static final Pattern DOLLAR = Pattern.compile("(?<!\\\\)\\$");
  /** Matches no document. Unlike {@link Clause#NONE}, it is never left out. */
  private static final Clause UNSATISFIABLE = new Clause.Or(List.of(Clause.NONE));

  private final TextCursor in;
  private final QueryOptions options;
  private final FieldParser fields;
  private final List<Clause.Text> words = new ArrayList<>();
  /** How many have been read so far. */
  private int fieldConditions;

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
    if (knn != null && filter.equals(Clause.NONE)) {
      filter = Clause.ALL;
    }
    if (!options.filters.isEmpty()) {
      filter = new Clause.And(Stream.concat(Stream.of(filter), options.filters.stream()).toList(),
          Proximity.ANY);
    }
    return new Query(filter, words, fields.ranges(), knn);
  }

  /** Skips the punctuation that only separates words. In dialect 1 that includes single quotes. */
  private int next() {
    while (SEPARATORS.indexOf(in.peek()) >= 0 && !in.sees("=>") && !in.seesEscape() && numberLength() == 0
        && (options.dialect() == 1 || !in.seesQuote())) {
      in.skip();
    }
    return in.peek();
  }

  /** Of the number at the cursor; 0 if there is none. */
  private int numberLength() {
    return in.lengthOf(options.dialect() == 1 ? NUMBER_OF_DIALECT_1 : NUMBER);
  }

  /** The letter is the one at the cursor. */
  private boolean startsWord(int letter) {
    return Analyzer.isWordPart(letter) || in.seesEscape() || numberLength() > 0;
  }

  /** A number that has only word characters may be the start of a longer word. */
  private String word() {
    int length = numberLength();
    return IntStream.range(0, length).map(in::ahead).allMatch(Analyzer::isWordPart)
        ? in.word()
        : in.takeCharacters(length);
  }

  private Clause union(List<Field> scope) {
    return options.dialect() == 1 ? sequence(scope, _ -> true) : alternatives(scope);
  }

  /** A union of intersections in dialect 2. As in Redis, a field after three or more alternatives without one applies to all of them. */
  private Clause alternatives(List<Field> scope) {
    int before = fieldConditions;
    List<Clause> parts = new ArrayList<>();
    do {
      parts.add(allOf(() -> operand(scope),
          letter -> startsOperand(letter)
              && (letter != '@' || parts.size() < 2 || fieldConditions > before)));
      if (next() == '@') {
        Clause filtered = intersection(
            List.of(unionOf(parts), allOf(() -> operand(scope), QueryParser::startsOperand)),
            options.proximity);
        parts.clear();
        parts.add(filtered);
      }
    } while (in.take("|"));
    return unionOf(parts);
  }

  private static boolean startsOperand(int letter) {
    return letter >= 0 && ")|=".indexOf(letter) < 0;
  }

  /** An intersection of unions in dialect 1, for as long as the first letter of the next one is accepted. */
  private Clause sequence(List<Field> scope, IntPredicate continues) {
    return allOf(() -> anyOf(() -> unary(scope)), letter -> startsOperand(letter) && continues.test(letter));
  }

  /**
   * A part of an intersection in dialect 2. Redis also extends {@code -} and {@code ~} as it does a field. We do not, because a condition
   * that is added to a query would then add results.
   */
  private Clause operand(List<Field> scope) {
    return next() == '@' && in.take("@")
        ? withAttributes(ofField(scope, this::staysInField))
        : unary(scope);
  }

  /** Whether a number, a pattern, a fuzzy word or a parameter starts with this letter at the cursor. */
  private boolean staysInField(int letter) {
    if (letter == '%' || letter == '$' || in.sees("w'") || seesNumber()) {
      return true;
    }
    if (letter == '*') {
      return startsSuffix(in.ahead(1));
    }
    return (startsWord(letter) || in.seesQuote()) && in.lookAhead(() -> {
      String text = in.seesQuote() ? in.quoted() : word();
      return !text.isEmpty() && in.ahead(0) == '*';
    });
  }

  private boolean seesNumber() {
    int length = numberLength();
    return length > 0 && in.lookAhead(() -> word().length() == length);
  }

  private Clause anyOf(Supplier<Clause> part) {
    List<Clause> parts = new ArrayList<>();
    do {
      parts.add(part.get());
    } while (in.take("|"));
    return unionOf(parts);
  }

  private static Clause unionOf(List<Clause> parts) {
    List<Clause> kept = parts.stream().filter(part -> !part.equals(Clause.NONE)).toList();
    return kept.size() == 1 ? kept.getFirst() : new Clause.Or(kept);
  }

  private Clause allOf(Supplier<Clause> part, IntPredicate continues) {
    List<Clause> parts = new ArrayList<>();
    do {
      parts.add(part.get());
    } while (continues.test(next()));
    return intersection(parts, options.proximity);
  }

  private static Clause intersection(List<Clause> parts, Proximity proximity) {
    // Nested intersections are joined, so that a slop applies to all their words together.
    List<Clause> kept = parts.stream().filter(part -> !part.equals(Clause.NONE))
        .flatMap(part -> part instanceof Clause.And and && and.proximity().equals(proximity)
            && !and.parts().isEmpty()
                ? and.parts().stream()
                : Stream.of(part))
        .toList();
    return kept.size() > 1 ? new Clause.And(kept, proximity) : kept.isEmpty() ? Clause.NONE : kept.getFirst();
  }

  private Clause unary(List<Field> scope) {
    return in.nested(() -> {
      if (isNegation(next()) && in.take("-")) {
        Clause inner = options.dialect() == 1
            ? sequence(scope, letter -> letter != '"' && letter != '~' && !isNegation(letter))
            : unary(scope);
        return inner.equals(Clause.NONE) ? inner : new Clause.Not(inner);
      }
      if (in.take("~")) {
        Clause inner = options.dialect() == 1 ? sequence(scope, letter -> letter != '~') : unary(scope);
        return inner.equals(Clause.NONE) ? inner : new Clause.Maybe(inner);
      }
      return withAttributes(primary(scope));
    });
  }

  /** The letter is the one at the cursor. */
  private boolean isNegation(int letter) {
    return letter == '-' && numberLength() == 0;
  }

  private Clause withAttributes(Clause plain) {
    Clause clause = plain;
    double weight = 1;
    for (Map.Entry<String, String> attribute : fields.attributes().entrySet()) {
      String value = attribute.getValue();
      switch (attribute.getKey()) {
        case "weight" -> weight = Math.min(atLeast(0, attribute), Float.MAX_VALUE);
        case "slop" -> {
          double slop = atLeast(-1, attribute);
          clause = withProximity(clause, old -> QueryOptions.withSlop(old, slop));
        }
        case "inorder" -> {
          boolean inOrder = switch (Analyzer.fold(value)) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw invalid(attribute);
          };
          clause = withProximity(clause, old -> new Proximity(old.slop(), inOrder));
        }
        default -> fields.setRangeAttribute(clause, attribute.getKey(), value);
      }
    }
    return weight == 1 || clause.equals(Clause.NONE) ? clause : new Clause.Weighted(clause, weight);
  }

  private static double atLeast(double min, Map.Entry<String, String> attribute) {
    double number = Syntax.number(attribute.getValue());
    if (number < min) {
      throw invalid(attribute);
    }
    return number;
  }

  private static RefusalException invalid(Map.Entry<String, String> attribute) {
    return new RefusalException(
        "ERR Invalid value " + Syntax.quoted(attribute.getValue()) + " for `" + attribute.getKey() + "`");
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
      return ofField(scope, _ -> false);
    }
    if (in.take("ismissing(")) {
      return fields.missing();
    }
    if (in.seesQuote()) {
      return quotation(scope);
    }
    if (in.peek() == '*' && !startsSuffix(in.ahead(1))) {
      in.skip();
      return Clause.ALL;
    }
    return options.dialect() == 1 && seesPlainWord() ? plainWords(scope) : term(scope);
  }

  /** Adjacent words are one operand in dialect 1. Only the first two may be numbers. */
  private Clause plainWords(List<Field> scope) {
    int before = words.size();
    return allOf(() -> term(scope), _ -> seesPlainWord() && (words.size() == before + 1 || !seesNumber()));
  }

  /** Neither a stop word nor a pattern. */
  private boolean seesPlainWord() {
    return startsWord(in.peek()) && !in.sees("w'") && !in.sees("ismissing(") && in
        .lookAhead(() -> !options.analyzer.stopWords().contains(Analyzer.fold(word())) && in.ahead(0) != '*');
  }

  private Clause term(List<Field> scope) {
    boolean isParameter = in.peek() == '$';
    Term term = in.peek() == '%'
        ? fuzzy()
        : fields.term(
            () -> fields.orParameter(() -> in.seesQuote() ? TextCursor.unescape(in.quoted()) : word()),
            Analyzer::fold);
    if (term instanceof Term.Word(String word, _)) {
      return options.analyzer.stopWords().contains(word) && !isParameter
          ? Clause.NONE
          : text(scope,
              options.isVerbatim ? term : new Term.Word(word, options.analyzer.stemmer().apply(word)));
    }
    return text(scope, term);
  }

  /** Whether this letter may follow the star of a suffix. */
  private boolean startsSuffix(int letter) {
    return Analyzer.isWordPart(letter) || (options.dialect() == 1 ? "$\\" : "$\\\"'").indexOf(letter) >= 0;
  }

  /** A phrase, or a quoted prefix. Stop words are not indexed, so a phrase that has one matches nothing. */
  private Clause quotation(List<Field> scope) {
    String phrase = in.quoted();
    if (options.dialect() > 1 && in.ahead(0) == '*' && in.take("*")) {
      return text(scope, new Term.Prefix(Analyzer.fold(TextCursor.unescape(phrase))));
    }
    List<Clause> parts = new ArrayList<>();
    String escaped = options.dialect() == 1 ? phrase : DOLLAR.matcher(phrase).replaceAll("\\\\$0");
    for (String word : phrase.isEmpty() ? List.of("") : Analyzer.split(escaped)) {
      // Dialect 1 skips the stop words that follow the first two words.
      if (options.dialect() > 1 || parts.size() < 2 || !options.analyzer.stopWords().contains(word)) {
        parts.add(text(scope, new Term.Word(word, null)));
      }
    }
    return parts.isEmpty() ? UNSATISFIABLE : intersection(parts, Proximity.PHRASE);
  }

  /** @param covers whether the field also covers the operand that starts with a letter, in dialect 2 */
  private Clause ofField(List<Field> outer, IntPredicate covers) {
    fieldConditions++;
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
        .filter((options.dialect() == 1 ? outer : options.textFields)::contains).toList();
    int before = words.size();
    Clause condition = options.dialect() == 1 ? firstUnion(scope) : allOf(() -> unary(scope), covers);
    words.subList(before, words.size()).forEach(word -> FieldParser.checkIndexed(word.term(), word.fields()));
    // Redis ignores a field that is given only stop words, so a filter for the owner Will would find everybody's documents.
    return condition.equals(Clause.NONE) ? UNSATISFIABLE : condition;
  }

  /** Skips the stop words before it. */
  private Clause firstUnion(List<Field> scope) {
    Clause union;
    do {
      union = anyOf(() -> unary(scope));
    } while (union.equals(Clause.NONE) && startsWord(next()));
    return union;
  }

  private Term fuzzy() {
    int distance = 0;
    while (distance < MAX_FUZZINESS && in.take("%")) {
      distance++;
    }
    String word = fields.orParameter(this::word);
    in.expect("%".repeat(distance));
    return new Term.Fuzzy(Analyzer.fold(word), distance);
  }

  private Clause text(List<Field> scope, Term term) {
    words.add(new Clause.Text(words.size(), scope, term));
    Syntax.checkLimit(words.size(), MAX_WORDS, "words in a query");
    return words.getLast();
  }
}
