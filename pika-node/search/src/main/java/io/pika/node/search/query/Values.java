package io.pika.node.search.query;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The values of results: a Double, Bytes, a list of values, or null. */
public final class Values {
  private Values() {}

  /** A direction of sorting. Missing values come last in both. */
  public enum Direction {
    ASC, DESC;

    public static Direction take(Args args) {
      return args.takeIf("ASC") || !args.takeIf("DESC") ? ASC : DESC;
    }

    public int compare(@Nullable Object one, @Nullable Object other) {
      if (one == null || other == null) {
        return Boolean.compare(one == null, other == null);
      }
      return this == ASC ? order(one, other) : order(other, one);
    }
  }

  /** Numbers come before texts. */
  private static int order(Object one, Object other) {
    if (one instanceof Double first) {
      return other instanceof Double second ? Double.compare(first + 0.0, second + 0.0) : -1;
    }
    return other instanceof Double ? 1 : bytes(one).compareTo(bytes(other));
  }

  /** NaN if it is no number. */
  public static double number(@Nullable Object value) {
    return switch (value) {
      case Double number -> number;
      case Bytes text -> Numbers.parseDouble(text.array());
      case null, default -> Double.NaN;
    };
  }

  public static Bytes bytes(@Nullable Object value) {
    return switch (value) {
      case Double number -> Bytes.of(Syntax.format(number));
      case Bytes text -> text;
      case null, default -> Bytes.EMPTY;
    };
  }

  public static boolean isTrue(@Nullable Object value) {
    return value instanceof Double number
        ? number != 0
        : value != null && !value.equals(Bytes.EMPTY) && !value.equals(List.of());
  }

  public static long heapBytes(@Nullable Object value) {
    return Hit.OVERHEAD_BYTES / 2 + (value instanceof List<?> items
        ? items.stream().mapToLong(Values::heapBytes).sum()
        : value instanceof Bytes text ? text.size() : 0);
  }

  public static void write(RowWriter out, @Nullable Object value) {
    switch (value) {
      case Double number -> out.number(1).real(number);
      case Bytes text -> out.number(2).bytes(text.array());
      case List<?> items -> out.number(3).list(items, Values::write);
      case null, default -> out.number(0);
    }
  }

  public static @Nullable Object read(RowReader in) {
    return switch (in.integer()) {
      case 1 -> in.real();
      case 2 -> Bytes.of(in.bytes());
      case 3 -> in.list(_ -> Objects.requireNonNull(read(in)));
      default -> null;
    };
  }

  public static Reply reply(@Nullable Object value) {
    return switch (value) {
      case null -> Reply.NIL;
      case List<?> items -> Reply.array(items.stream().map(Values::reply).toList());
      default -> Reply.bulk(bytes(value).array());
    };
  }
}
