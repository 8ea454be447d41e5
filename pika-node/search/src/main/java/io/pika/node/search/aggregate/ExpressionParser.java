package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.query.TextCursor;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Syntax;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Parses expressions by precedence climbing. */
final class ExpressionParser {
  private static final List<List<String>> LEVELS = List.of(List.of("||"), List.of("&&"),
      List.of("==", "!=", "<=", ">=", "<", ">"), List.of("+", "-"), List.of("*", "/", "%"), List.of("^"));
  /** A {@code !} covers the operators from this level on. */
  private static final int COMPARISON_LEVEL = 2;
  private static final int MAX_OPERANDS = 256;

  private final TextCursor in;
  private final UnaryOperator<String> properties;
  private int operands;

  private ExpressionParser(String text, UnaryOperator<String> properties) {
    this.in = new TextCursor(text);
    this.properties = properties;
  }

  /** The function checks each property that the expression uses, and returns its name. */
  static Expression parse(String text, UnaryOperator<String> properties) {
    ExpressionParser parser = new ExpressionParser(text, properties);
    Expression parsed = parser.binary(0);
    parser.in.expectEnd();
    return parsed;
  }

  private Expression binary(int level) {
    if (level == LEVELS.size()) {
      return in.nested(this::operand);
    }
    Expression left = binary(level + 1);
    while (LEVELS.get(level).stream().anyMatch(in::sees)) {
      String operator = LEVELS.get(level).stream().filter(in::take).findFirst().orElseThrow();
      left = combined(operator, left, binary(operator.equals("^") ? level : level + 1));
    }
    return left;
  }

  private static Expression combined(String operator, Expression left, Expression right) {
    ToDoubleFunction<ResultRow> order = row -> {
      Object one = left.of(row);
      Object other = right.of(row);
      boolean isOneMissing = (left.isMissing(row) && other != null) || (right.isMissing(row) && one != null);
      return isOneMissing ? Double.NaN : compare(one, other);
    };
    return switch (operator) {
      case "||" -> Expression.test(row -> Values.isTrue(left.of(row)) || Values.isTrue(right.of(row)));
      case "&&" -> Expression.test(row -> Values.isTrue(left.of(row)) && Values.isTrue(right.of(row)));
      case "==" -> Expression.test(row -> order.applyAsDouble(row) == 0);
      case "!=" -> Expression.test(row -> order.applyAsDouble(row) != 0);
      case "<=" -> Expression.test(row -> order.applyAsDouble(row) <= 0);
      case ">=" -> Expression.test(row -> order.applyAsDouble(row) >= 0);
      case "<" -> Expression.test(row -> order.applyAsDouble(row) < 0);
      case ">" -> Expression.test(row -> order.applyAsDouble(row) > 0);
      case "+" -> row -> left.number(row) + right.number(row);
      case "-" -> row -> left.number(row) - right.number(row);
      case "*" -> row -> left.number(row) * right.number(row);
      case "/" -> row -> left.number(row) / right.number(row);
      case "%" -> row -> left.number(row) % right.number(row);
      default -> row -> power(left.number(row), right.number(row));
    };
  }

  /** As in C, where a power of one is always one. */
  private static double power(double base, double exponent) {
    return Math.abs(base) == 1 && Double.isInfinite(exponent) ? 1 : Math.pow(base, exponent);
  }

  /** NaN if the two are neither equal nor ordered. Beside a number, a text counts as a number. As in Redis, null is the least value. */
  private static double compare(@Nullable Object left, @Nullable Object right) {
    if (left == null || right == null) {
      return Boolean.compare(left != null, right != null);
    }
    if (left instanceof Double one && right instanceof Double other) {
      // In Redis, nan equals every number.
      return Boolean.compare(one > other, one < other);
    }
    if (left instanceof Bytes one && right instanceof Bytes other) {
      return one.compareTo(other);
    }
    return left.equals(right) ? 0 : Values.number(left) - Values.number(right);
  }

  private Expression operand() {
    Syntax.checkLimit(++operands, MAX_OPERANDS, "operands in an expression");
    if (in.take("(")) {
      Expression inner = binary(0);
      in.expect(")");
      return inner;
    }
    if (in.take("!")) {
      Expression inner = binary(COMPARISON_LEVEL);
      return Expression.test(row -> !Values.isTrue(inner.of(row)));
    }
    if (in.take("@")) {
      return new Expression.Property(properties.apply(in.word()));
    }
    if (in.seesQuote()) {
      Bytes text = Bytes.of(TextCursor.unescape(in.quoted()));
      return _ -> text;
    }
    if (in.take("-")) {
      Expression inner = operand();
      return row -> -inner.number(row);
    }
    in.take("+");
    String word = Analyzer.fold(in.raw(letter -> Analyzer.isWordPart(letter) || letter == '.'
        || ("+-".indexOf(letter) >= 0 && "eE".indexOf(in.ahead(-1)) >= 0)));
    if (in.take("(")) {
      return Functions.call(word, arguments());
    }
    Double number = word.equals("null") ? null : Syntax.number(word);
    return _ -> number;
  }

  private List<Expression> arguments() {
    List<Expression> arguments = new ArrayList<>();
    if (in.take(")")) {
      return arguments;
    }
    do {
      arguments.add(binary(0));
    } while (in.take(","));
    in.expect(")");
    return arguments;
  }
}
