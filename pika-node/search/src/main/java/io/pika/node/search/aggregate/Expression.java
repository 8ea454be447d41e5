package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.query.Values;
import io.pika.proxy.protocol.RefusalException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An expression of APPLY or FILTER. */
interface Expression {
  @Nullable
  Object of(ResultRow row);

  /** Whether it names a property that the row lacks. That differs from a null. */
  default boolean isMissing(ResultRow row) {
    return false;
  }

  /** The value of a property. */
  record Property(String name) implements Expression {
    @Override
    public @Nullable Object of(ResultRow row) {
      return row.get(name);
    }

    @Override
    public boolean isMissing(ResultRow row) {
      return !row.has(name);
    }
  }

  default double number(ResultRow row) {
    Object value = of(row);
    double number = Values.number(value);
    if (Double.isNaN(number) && !(value instanceof Double)) {
      throw new RefusalException("ERR Could not convert a value to a number");
    }
    return number;
  }

  default String text(ResultRow row) {
    if (!(of(row) instanceof Bytes text)) {
      throw new RefusalException("ERR Invalid type for an argument: expected a string");
    }
    return text.utf8();
  }

  static Expression test(Predicate<ResultRow> condition) {
    return row -> condition.test(row) ? 1.0 : 0.0;
  }
}
