package io.pika.node.search.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Syntax;
import io.pika.node.search.schema.VectorSpec;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Parses the parts of a query that have their own syntax: tags, ranges, vectors, attributes and parameters. */
final class FieldParser {
  private static final List<String> COMPARISONS = List.of("==", "!=", ">=", "<=", ">", "<");
  private static final int MAX_RANGES = 8;
  private static final int MAX_PARAMETER_BYTES = 1 << 20;

  private final TextCursor in;
  private final QueryOptions options;
  private final List<VectorQuery> ranges = new ArrayList<>();
  private long parameterBytes;

  FieldParser(TextCursor in, QueryOptions options) {
    this.in = in;
    this.options = options;
  }

  List<VectorQuery> ranges() {
    return ranges;
  }

  /** What follows a field's name; null if that is text. */
  @Nullable
  Clause condition(String name) {
    for (String operator : COMPARISONS) {
      if (in.take(operator)) {
        return Bounds.compared(options.field(name, Field.Type.NUMERIC), operator, value());
      }
    }
    if (!in.takeBefore(":", letter -> letter == '{' || letter == '[')) {
      return null;
    }
    return in.take("{") ? tags(options.field(name, Field.Type.TAG)) : inBrackets(options.field(name));
  }

  private Clause tags(Field field) {
    List<Clause> tags = new ArrayList<>();
    do {
      // As in Redis, an empty parameter is no error here.
      boolean isQuoted = in.seesQuote();
      Term tag = term(this::tag, field::foldTag);
      if (isQuoted) {
        checkIndexed(tag, List.of(field));
      }
      tags.add(new Clause.Tag(field, tag));
    } while (in.take("|"));
    in.expect("}");
    return new Clause.Or(tags);
  }

  /** Refuses a search for the empty string in fields that leave it out, because that would miss the documents that have it. */
  static void checkIndexed(Term term, List<Field> fields) {
    if (term instanceof Term.Word word && word.text().isEmpty() && !fields.isEmpty()
        && fields.stream().noneMatch(field -> field.has(Field.Option.INDEXEMPTY))) {
      throw new RefusalException(
          "ERR Use `INDEXEMPTY` in field creation in order to index and query for empty strings");
    }
  }

  private String tag() {
    if (in.seesQuote()) {
      return TextCursor.unescape(in.quoted());
    }
    List<String> words = new ArrayList<>();
    do {
      words.add(words.isEmpty() || !options.parameters.isEmpty() ? orParameter(this::tagWord) : tagWord());
    } while ("|}*".indexOf(in.peek()) < 0);
    return String.join(" ", words);
  }

  private String tagWord() {
    String word = in.raw(letter -> letter > ' ' && "|{}*".indexOf(letter) < 0);
    if (word.isEmpty()) {
      throw in.expected("a tag");
    }
    return TextCursor.unescape(word);
  }

  /** A word or tag with its wildcards. */
  Term term(Supplier<String> reader, UnaryOperator<String> fold) {
    if (in.sees("w'")) {
      in.skip();
      String pattern = in.quoted();
      return wildcard(
          fold.apply(pattern.startsWith("$") ? new String(parameter(pattern.substring(1)), UTF_8) : pattern));
    }
    boolean isSuffix = in.take("*");
    String text = fold.apply(reader.get());
    boolean isPrefix = in.ahead(0) == '*' && in.take("*");
    // A sigma that ends a prefix need not end the word.
    if (isSuffix || (isPrefix && text.endsWith("ς"))) {
      return wildcard((isSuffix ? "*" : "") + text.replaceAll("[*?\\\\]", "\\\\$0") + (isPrefix ? "*" : ""));
    }
    return isPrefix ? new Term.Prefix(text) : new Term.Word(text, null);
  }

  private static Term wildcard(String pattern) {
    return new Term.Wildcard(new WordPattern(pattern));
  }

  private Clause inBrackets(Field field) {
    in.expect("[");
    Clause clause = switch (field.type()) {
      case GEO -> Bounds.circle(field, this::value);
      case VECTOR -> {
        in.expect("VECTOR_RANGE");
        double radius = Syntax.number(value());
        // Only an inner product gives negative distances.
        if (radius < 0 && field.vector().metric() != VectorSpec.Metric.IP) {
          throw new RefusalException(
              "ERR negative radius (" + Syntax.format(radius) + ") given in a range query");
        }
        ranges.add(vector(field, radius, ""));
        Syntax.checkLimit(ranges.size(), MAX_RANGES, "vector ranges in a query");
        yield new Clause.WithinRange(ranges.size() - 1, field);
      }
      default -> {
        String min = value();
        Field numeric = options.field(field.name(), Field.Type.NUMERIC);
        yield in.sees("]") ? Bounds.compared(numeric, "==", min) : Bounds.range(numeric, min, value());
      }
    };
    in.expect("]");
    return clause;
  }

  Clause missing() {
    in.expect("@");
    Field field = options.field(in.word());
    in.expect(")");
    if (!field.has(Field.Option.INDEXMISSING)) {
      throw new RefusalException(
          "ERR 'ismissing' requires field '" + field.name() + "' to be defined with 'INDEXMISSING'");
    }
    return new Clause.Missing(field);
  }

  VectorQuery knn() {
    in.expect("[");
    in.expect("KNN");
    double count = Syntax.number(value());
    if (count < 0 || count != Math.rint(count)) {
      throw in.expected("a number of neighbors");
    }
    in.expect("@");
    Field field = options.field(in.word(), Field.Type.VECTOR);
    VectorQuery query = vector(field, count, "__" + field.name() + "_score");
    while (!in.take("]")) {
      query = query.with(in.word(), value());
    }
    for (Map.Entry<String, String> attribute : attributes().entrySet()) {
      query = query.with(attribute.getKey(), attribute.getValue());
    }
    return query;
  }

  private VectorQuery vector(Field field, double bound, String alias) {
    in.expect("$");
    return new VectorQuery(field, field.vector().fromBlob(parameter(in.word())), bound, alias,
        field.vector().effort());
  }

  /** Those in {@code =>{$name: value; ...}}, if that follows. */
  Map<String, String> attributes() {
    Map<String, String> attributes = new LinkedHashMap<>();
    if (in.takeBefore("=>", letter -> letter == '{')) {
      for (in.skip(); !in.take("}"); in.take(";")) {
        in.expect("$");
        String name = Analyzer.fold(in.word());
        in.expect(":");
        attributes.put(name, value());
      }
    }
    return attributes;
  }

  void setRangeAttribute(Clause clause, String name, String value) {
    if (!(clause instanceof Clause.WithinRange range)) {
      throw Syntax.unsupported("query attribute", name);
    }
    ranges.set(range.number(), ranges.get(range.number()).with(name, value));
  }

  private String value() {
    in.take(",");
    String exclusive = in.take("(") ? "(" : "";
    String sign = in.take("-") ? "-" : "";
    in.take("+");
    String value = orParameter(() -> TextCursor
        .unescape(in.raw(letter -> Analyzer.isWordPart(letter) || "+-.".indexOf(letter) >= 0)));
    if (value.isEmpty()) {
      throw in.expected("a value");
    }
    return exclusive + (sign + value).replaceFirst("^-\\+", "-").replaceFirst("^--", "");
  }

  String orParameter(Supplier<String> literal) {
    return in.take("$") ? TextCursor.unescape(new String(parameter(in.word()), UTF_8)) : literal.get();
  }

  private byte[] parameter(String name) {
    byte[] value = options.parameters.get(name);
    if (value == null) {
      throw new RefusalException("ERR No such parameter " + Syntax.quoted(name));
    }
    parameterBytes += value.length;
    Syntax.checkLimit(parameterBytes, MAX_PARAMETER_BYTES, "bytes of substituted parameters");
    return value;
  }
}
