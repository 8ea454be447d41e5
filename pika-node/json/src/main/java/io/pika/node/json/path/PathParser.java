package io.pika.node.json.path;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.node.json.path.PathSelector.Context;
import io.pika.node.json.text.JsonReader;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** A recursive-descent parser for paths that start with {@code $}. */
final class PathParser {
  private static final int MAX_LENGTH = 4096;
  private static final int MAX_NESTING = 32;
  /** Beyond every array, and small enough that a slice cannot overflow. */
  private static final double MAX_INDEX = Integer.MAX_VALUE;
  private static final String NOT_IN_NAMES = ".[]()*?,'\"=!<>&| \t\r\n";

  private final String text;
  private int at = 1;
  private int nesting;

  /** A side of a comparison. */
  private interface Operand {
    List<Match> of(JsonNode current, Context context);
  }

  PathParser(String text) {
    this.text = text;
  }

  List<PathSelector> parse() {
    if (text.length() > MAX_LENGTH) {
      throw new RefusalException("ERR a JSON path has at most " + MAX_LENGTH + " characters");
    }
    List<PathSelector> steps = steps();
    if (at < text.length()) {
      throw expected(text.charAt(at) == '(' ? "the end; functions are not supported" : "'.' or '['");
    }
    return steps;
  }

  private List<PathSelector> steps() {
    List<PathSelector> steps = new ArrayList<>();
    while (true) {
      if (take("..")) {
        steps.add(new PathSelector.Descendants(step()));
      } else if (take(".") || peek() == '[') {
        steps.add(step());
      } else {
        return steps;
      }
    }
  }

  private PathSelector step() {
    if (take("*")) {
      return PathSelector.Children.ALL;
    }
    if (!take("[")) {
      return new PathSelector.Name(run(letter -> NOT_IN_NAMES.indexOf(letter) < 0, "a name"));
    }
    List<PathSelector> parts = new ArrayList<>();
    do {
      parts.add(inBrackets());
    } while (take(","));
    expect("]");
    return parts.size() == 1 ? parts.getFirst() : new PathSelector.Union(parts);
  }

  private PathSelector inBrackets() {
    if (take("*")) {
      return PathSelector.Children.ALL;
    }
    if (take("?")) {
      return new PathSelector.Children(or());
    }
    if (peek() == '"' || peek() == '\'') {
      return new PathSelector.Name(quoted());
    }
    Long start = integer();
    if (take(":")) {
      Long end = integer();
      return new PathSelector.Slice(start, end, Objects.requireNonNullElse(take(":") ? integer() : null, 1L));
    }
    if (start == null) {
      throw expected("an index, a quoted name, '*' or '?'");
    }
    return new PathSelector.Index(start);
  }

  private @Nullable Long integer() {
    long sign = take("-") ? -1 : 1;
    if (sign > 0 && !isDigit(peek())) {
      return null;
    }
    return sign * (long) Math.min(Double.parseDouble(run(PathParser::isDigit, "a digit")), MAX_INDEX);
  }

  private static boolean isDigit(int letter) {
    return letter >= '0' && letter <= '9';
  }

  private BiPredicate<JsonNode, Context> or() {
    if (++nesting > MAX_NESTING) {
      throw expected("at most " + MAX_NESTING + " nested filters");
    }
    BiPredicate<JsonNode, Context> any = and();
    while (take("||")) {
      any = any.or(and());
    }
    nesting--;
    return any;
  }

  private BiPredicate<JsonNode, Context> and() {
    BiPredicate<JsonNode, Context> all = (_, _) -> true;
    do {
      all = all.and(take("!") ? condition().negate() : condition());
    } while (take("&&"));
    return all;
  }

  private BiPredicate<JsonNode, Context> condition() {
    if (take("(")) {
      BiPredicate<JsonNode, Context> inner = or();
      expect(")");
      return inner;
    }
    Operand left = operand();
    for (String operator : Comparison.OPERATORS) {
      if (take(operator)) {
        Operand right = operand();
        Comparison comparison = new Comparison(operator);
        return (node, context) -> comparison.holds(left.of(node, context), right.of(node, context),
            context.budget());
      }
    }
    return (node, context) -> !left.of(node, context).isEmpty();
  }

  private Operand operand() {
    char first = peek();
    if (take("@") || take("$")) {
      List<PathSelector> steps = steps();
      return (node, context) -> JsonPath.follow(steps, first == '@' ? node : context.root(), context);
    }
    JsonNode literal = first == '"' || first == '\''
        ? JsonNodeFactory.instance.stringNode(quoted())
        : literal();
    return (_, context) -> JsonPath.follow(List.of(), literal, context);
  }

  private JsonNode literal() {
    String word = run(letter -> Character.isLetterOrDigit(letter) || "+-.".indexOf(letter) >= 0, "a value");
    if (peek() == '(') {
      throw expected("a value; the function " + word + " is not supported");
    }
    return JsonReader.parse(word.toLowerCase(Locale.ROOT).getBytes(UTF_8));
  }

  /** Other escapes than these keep their backslash, which regular expressions need. */
  private String quoted() {
    char quote = text.charAt(at++);
    StringBuilder value = new StringBuilder();
    for (; at < text.length() && text.charAt(at) != quote; at++) {
      if (text.charAt(at) == '\\' && at + 1 < text.length() && "\\'\"".indexOf(text.charAt(at + 1)) >= 0) {
        at++;
      }
      value.append(text.charAt(at));
    }
    expect(String.valueOf(quote));
    return value.toString();
  }

  private String run(IntPredicate accepted, String what) {
    int from = at;
    while (at < text.length() && accepted.test(text.charAt(at))) {
      at++;
    }
    if (at == from) {
      throw expected(what);
    }
    return text.substring(from, at);
  }

  /** Skips white space. Returns 0 at the end. */
  private char peek() {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    return at < text.length() ? text.charAt(at) : 0;
  }

  private boolean take(String token) {
    boolean found = peek() != 0 && text.startsWith(token, at);
    at += found ? token.length() : 0;
    return found;
  }

  private void expect(String token) {
    if (!take(token)) {
      throw expected("'" + token + "'");
    }
  }

  private RefusalException expected(String what) {
    return new RefusalException("ERR invalid JSON path at position " + at + ": expected " + what);
  }
}
