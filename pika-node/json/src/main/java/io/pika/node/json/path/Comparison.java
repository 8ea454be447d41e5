package io.pika.node.json.path;

import com.google.re2j.Pattern;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** An operator of a filter. Regular expressions use RE2, whose time is linear in the text. */
final class Comparison {
  static final List<String> OPERATORS = List.of("==", "!=", "=~", "<=", ">=", "<", ">");

  private final String operator;
  private volatile @Nullable Pattern compiled;

  Comparison(String operator) {
    this.operator = operator;
  }

  /** Whether any pair of values passes. {@code !=} negates {@code ==}, so it alone holds for an absent member. */
  boolean holds(List<Match> lefts, List<Match> rights, PathBudget budget) {
    boolean isNegated = operator.equals("!=");
    // The outer loop is over the right side, so that each regular expression is compiled once.
    for (Match right : rights) {
      for (Match left : lefts) {
        if (passes(left.value(), right.value(), budget)) {
          return !isNegated;
        }
      }
    }
    return isNegated;
  }

  private boolean passes(JsonNode left, JsonNode right, PathBudget budget) {
    budget.spendOn(left);
    return switch (operator) {
      case "=~" ->
        left.isString() && right.isString() && matches(left.stringValue(), right.stringValue(), budget);
      case "==", "!=" -> left.equals((one, other) -> order(one, other) == 0 ? 0 : 1, right);
      case "<=" -> order(left, right) <= 0;
      case ">=" -> order(left, right) >= 0;
      case "<" -> order(left, right) < 0;
      default -> order(left, right) > 0;
    };
  }

  /** NaN unless the two are scalars of one type. */
  private static double order(JsonNode left, JsonNode right) {
    if (left.isLong() && right.isLong()) {
      return Long.compare(left.longValue(), right.longValue());
    }
    if (left.isIntegralNumber() && right.isIntegralNumber()) {
      return left.bigIntegerValue().compareTo(right.bigIntegerValue());
    }
    if (left.isNumber() && right.isNumber()) {
      return left.doubleValue() - right.doubleValue();
    }
    if (left.isString() && right.isString()) {
      return compareCodePoints(left.stringValue(), right.stringValue());
    }
    if (left.isBoolean() && right.isBoolean()) {
      return Boolean.compare(left.booleanValue(), right.booleanValue());
    }
    return left.isNull() && right.isNull() ? 0 : Double.NaN;
  }

  /** The order of the UTF-8 bytes. That of UTF-16 differs above U+FFFF. */
  private static int compareCodePoints(String left, String right) {
    int order = left.compareTo(right);
    int shared = order == 0 ? 0 : Math.min(left.length(), right.length());
    for (int i = 0; i < shared; i++) {
      if (left.charAt(i) != right.charAt(i)) {
        return Integer.compare(left.codePointAt(i), right.codePointAt(i));
      }
    }
    return order;
  }

  private boolean matches(String text, String expression, PathBudget budget) {
    Pattern pattern = compiled;
    if (pattern == null || !pattern.pattern().equals(expression)) {
      pattern = FilterPatterns.compile(expression, budget);
      compiled = pattern;
    }
    budget.spend((text.length() + 1L) * pattern.programSize() / 8);
    return pattern.matcher(text).find();
  }
}
