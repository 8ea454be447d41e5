package io.pika.node.search.query;

import io.pika.node.geo.GeoPoint;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.RefusalException;
import java.util.function.Supplier;

/** Numeric ranges and circles, as queries and the FILTER options give them. */
final class Bounds {
  private Bounds() {}

  /** A bound that starts with a parenthesis is exclusive. */
  static Clause range(Field field, String min, String max) {
    double from = Syntax.number(min.startsWith("(") ? min.substring(1) : min);
    double to = Syntax.number(max.startsWith("(") ? max.substring(1) : max);
    if ((min.startsWith("(") && from == Double.POSITIVE_INFINITY)
        || (max.startsWith("(") && to == Double.NEGATIVE_INFINITY)) {
      return new Clause.Range(field, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY);
    }
    return new Clause.Range(field, min.startsWith("(") ? Math.nextUp(from) : from,
        max.startsWith("(") ? Math.nextDown(to) : to);
  }

  static Clause compared(Field field, String operator, String value) {
    if (value.startsWith("(") && (operator.equals("==") || operator.equals("!="))) {
      throw new RefusalException("ERR Syntax error: a single value cannot be exclusive");
    }
    return switch (operator) {
      case "==" -> range(field, value, value);
      case "!=" -> new Clause.Not(range(field, value, value));
      case ">=" -> range(field, value, "inf");
      case ">" -> range(field, "(" + value, "inf");
      case "<=" -> range(field, "-inf", value);
      default -> range(field, "-inf", "(" + value);
    };
  }

  /** Reads longitude, latitude, radius and unit. */
  static Clause circle(Field field, Supplier<String> words) {
    GeoPoint center = new GeoPoint(Syntax.number(words.get()), Syntax.number(words.get()));
    double radius = Syntax.number(words.get());
    String unit = Analyzer.fold(words.get());
    if (!center.isValid() || radius < 0) {
      throw new RefusalException("ERR Invalid coordinates or radius in a geo filter");
    }
    return new Clause.Near(field, center, radius * switch (unit) {
      case "m" -> 1;
      case "km" -> 1000;
      case "mi" -> 1609.34;
      case "ft" -> 0.3048;
      default -> throw Syntax.unsupported("unit", unit);
    });
  }
}
