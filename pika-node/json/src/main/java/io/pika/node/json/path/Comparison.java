package io.pika.node.json.path;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.pika.proxy.protocol.RefusalException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** An operator of a filter. Regular expressions use RE2, whose time is linear in the text. */
final class Comparison {
  static final List<String> OPERATORS = List.of("==", "!=", "=~", "<=", ">=", "<", ">");

  private static final int MAX_PATTERN_LENGTH = 512;
  /** Of a pattern with its counted repetitions written out. RE2/J recurses over that form. */
  private static final int MAX_EXPANDED_LENGTH = 2048;
  private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d*,)?(\\d{1,9}),?\\}");

  private final String operator;
  private volatile @Nullable Pattern compiled;

  Comparison(String operator) {
    this.operator = operator;
  }

  /** False unless each side has exactly one value. */
  boolean holds(List<Match> lefts, List<Match> rights, PathBudget budget) {
    if (lefts.size() != 1 || rights.size() != 1) {
      return false;
    }
    JsonNode left = lefts.getFirst().value();
    JsonNode right = rights.getFirst().value();
    budget.spendOn(left);
    return switch (operator) {
      case "=~" ->
        left.isString() && right.isString() && matches(left.stringValue(), right.stringValue(), budget);
      case "==" -> order(left, right) == 0;
      case "!=" -> order(left, right) != 0;
      case "<=" -> order(left, right) <= 0;
      case ">=" -> order(left, right) >= 0;
      case "<" -> order(left, right) < 0;
      default -> order(left, right) > 0;
    };
  }

  /** NaN if the two are neither equal nor ordered. */
  private static double order(JsonNode left, JsonNode right) {
    if (left.isLong() && right.isLong()) {
      return Long.compare(left.longValue(), right.longValue());
    }
    if (left.isNumber() && right.isNumber()) {
      return left.doubleValue() - right.doubleValue();
    }
    if (left.isString() && right.isString()) {
      return left.stringValue().compareTo(right.stringValue());
    }
    return left.equals(right) ? 0 : Double.NaN;
  }

  private boolean matches(String text, String expression, PathBudget budget) {
    Pattern pattern = compiled;
    if (pattern == null || !pattern.pattern().equals(expression)) {
      budget.spend(MAX_EXPANDED_LENGTH);
      pattern = compile(expression);
      compiled = pattern;
    }
    budget.spend((text.length() + 1L) * pattern.programSize() / 8);
    return pattern.matcher(text).find();
  }

  private static Pattern compile(String expression) {
    if (expression.length() > MAX_PATTERN_LENGTH || expandedLength(expression) > MAX_EXPANDED_LENGTH) {
      throw new RefusalException("ERR the regular expression is too large");
    }
    try {
      return Pattern.compile(expression);
    } catch (PatternSyntaxException e) {
      throw new RefusalException("ERR invalid regular expression: " + e.getDescription());
    }
  }

  /** An upper bound: a repeated group or quotation is taken to contain everything before it. */
  private static double expandedLength(String expression) {
    double length = 0;
    int from = 0;
    for (Matcher found = REPETITION.matcher(expression); found.find(); from = found.end()) {
      length += found.start() - from;
      int count = Math.max(1, Integer.parseInt(found.group(1)));
      boolean isGroup = expression.startsWith(")", found.start() - 1)
          || expression.startsWith("\\E", found.start() - 2);
      length = isGroup ? length * count : length + count;
    }
    return length + expression.length() - from;
  }
}
