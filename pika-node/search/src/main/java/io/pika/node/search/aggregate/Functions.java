package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
import io.pika.node.geo.GeoPoint;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.RefusalException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntUnaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/** The functions of expressions. Times are Unix seconds in UTC. */
final class Functions {
  private static final long DAY = 86_400;
  private static final long MAX_DAYS = 3_000_000;
  private static final String ISO_TIME = "%FT%TZ";
  private static final int MAX_TEXT = 1 << 20;
  private static final int MAX_PARTS = 1024;

  private enum Name {
    ABS, CEIL, FLOOR, SQRT, LOG, LOG2, EXP, MINUTE, HOUR, DAY, MONTH, YEAR, DAYOFWEEK, DAYOFMONTH, DAYOFYEAR,
    MONTHOFYEAR, TIMEFMT, PARSETIME, GEODISTANCE,
    EXISTS, UPPER, LOWER, STRLEN, TO_NUMBER, TO_STR, STARTSWITH, CONTAINS, SUBSTR, CASE, SPLIT, FORMAT
  }

  private Functions() {}

  static Expression call(String function, List<Expression> args) {
    Name name = Syntax.choice(Name.class, "function", function);
    if (!takes(name, args.size())) {
      throw new RefusalException("ERR Invalid number of arguments for function " + Syntax.quoted(function));
    }
    Expression first = args.getFirst();
    return switch (name) {
      case ABS -> numeric(first, Math::abs);
      case CEIL -> numeric(first, Math::ceil);
      case FLOOR -> numeric(first, Math::floor);
      case SQRT -> numeric(first, Math::sqrt);
      case LOG -> numeric(first, Math::log);
      case LOG2 -> numeric(first, value -> Math.log(value) / Math.log(2));
      case EXP -> numeric(first, Math::exp);
      case MINUTE -> ofTime(first, time -> time - time % 60);
      case HOUR -> ofTime(first, time -> time - time % 3600);
      case DAY -> ofTime(first, time -> time - time % DAY);
      case MONTH -> ofDate(first, date -> (double) date.withDayOfMonth(1).toEpochDay() * DAY);
      case YEAR -> ofDate(first, LocalDate::getYear);
      case DAYOFWEEK -> ofDate(first, date -> date.getDayOfWeek().getValue() % 7);
      case DAYOFMONTH -> ofDate(first, LocalDate::getDayOfMonth);
      case DAYOFYEAR -> ofDate(first, date -> date.getDayOfYear() - 1);
      case MONTHOFYEAR -> ofDate(first, date -> date.getMonthValue() - 1);
      case TIMEFMT -> row -> formatTime(Values.number(first.of(row)), textOr(args, 1, ISO_TIME, row));
      case PARSETIME -> row -> TimeParser.parse(first.text(row), args.get(1).text(row), row.budget());
      case GEODISTANCE -> row -> distance(args, row);
      case EXISTS -> Expression.test(row -> first.of(row) != null);
      case UPPER -> row -> withCase(first.of(row), Character::toUpperCase);
      case LOWER -> row -> withCase(first.of(row), Character::toLowerCase);
      case STRLEN -> row -> (double) Bytes.of(first.text(row)).size();
      case TO_NUMBER -> first::number;
      case TO_STR -> row -> Values.bytes(first.of(row));
      case STARTSWITH -> Expression.test(row -> first.text(row).startsWith(args.get(1).text(row)));
      case CONTAINS -> row -> occurrences(first.text(row), args.get(1).text(row), row.budget());
      case SUBSTR -> row -> substring(Bytes.of(first.text(row)), (int) args.get(1).number(row),
          (int) args.get(2).number(row));
      case CASE -> row -> args.get(Values.isTrue(first.of(row)) ? 1 : 2).of(row);
      case SPLIT -> row -> split(first.text(row), textOr(args, 1, ",", row), textOr(args, 2, " ", row));
      case FORMAT -> row -> format(args, row);
    };
  }

  private static boolean takes(Name name, int count) {
    return switch (name) {
      case STARTSWITH, CONTAINS, PARSETIME -> count == 2;
      case SUBSTR, CASE -> count == 3;
      case TIMEFMT -> count == 1 || count == 2;
      case SPLIT -> count >= 1 && count <= 3;
      case GEODISTANCE -> count >= 2 && count <= 4;
      case FORMAT -> count >= 1;
      default -> count == 1;
    };
  }

  private static String textOr(List<Expression> args, int index, String absent, ResultRow row) {
    return index < args.size() ? args.get(index).text(row) : absent;
  }

  /** As in Redis, only ASCII letters change. */
  private static @Nullable Bytes withCase(@Nullable Object value, IntUnaryOperator change) {
    if (!(value instanceof Bytes text)) {
      return null;
    }
    byte[] changed = text.array().clone();
    for (int i = 0; i < changed.length; i++) {
      changed[i] = changed[i] < 0 ? changed[i] : (byte) change.applyAsInt(changed[i]);
    }
    return Bytes.of(changed);
  }

  private static @Nullable Bytes formatTime(double time, String pattern) {
    return Math.abs(time) < MAX_DAYS * DAY ? TimeFormat.format((long) time, pattern) : null;
  }

  /** In meters, to the centimeter. Each point is a text or two numbers; NaN if one is neither. */
  private static double distance(List<Expression> args, ResultRow row) {
    double[] degrees = args.stream().flatMapToDouble(argument -> {
      Object value = argument.of(row);
      return value instanceof Bytes text
          ? Arrays.stream(text.utf8().strip().split("[, ]+", 2)).map(Bytes::of).mapToDouble(Values::number)
          : DoubleStream.of(Values.number(value));
    }).toArray();
    return degrees.length == 4
        ? Math.rint(100 * new GeoPoint(degrees[0], degrees[1]).metersTo(new GeoPoint(degrees[2], degrees[3])))
            / 100
        : Double.NaN;
  }

  private static Expression numeric(Expression argument, DoubleUnaryOperator function) {
    return row -> function.applyAsDouble(Values.number(argument.of(row)));
  }

  private static Expression ofTime(Expression argument, DoubleUnaryOperator function) {
    return row -> {
      double time = Values.number(argument.of(row));
      return time >= 0 && time < MAX_DAYS * DAY ? function.applyAsDouble(time) : null;
    };
  }

  private static Expression ofDate(Expression argument, ToDoubleFunction<LocalDate> function) {
    return ofTime(argument, time -> function.applyAsDouble(LocalDate.ofEpochDay((long) time / DAY)));
  }

  private static double occurrences(String text, String part, SearchBudget budget) {
    int count = 0;
    for (int at = 0; at + part.length() <= text.length(); at++) {
      budget.spend(part.length());
      count += text.startsWith(part, at) ? 1 : 0;
    }
    return count;
  }

  private static Bytes substring(Bytes text, long offset, long length) {
    int from = Math.clamp(offset < 0 ? text.size() + offset : offset, 0, text.size());
    return Bytes.of(Arrays.copyOfRange(text.array(), from,
        Math.clamp(length < 0 ? text.size() + length : from + length, from, text.size())));
  }

  private static List<Bytes> split(String text, String separators, String stripped) {
    Syntax.checkLimit(Math.max(separators.length(), stripped.length()), MAX_PARTS, "separators");
    List<Bytes> parts = new ArrayList<>();
    for (int from = 0, at = 0; at <= text.length(); at++) {
      if (at == text.length() || separators.indexOf(text.charAt(at)) >= 0) {
        parts.add(Bytes.of(strip(text.substring(from, at), stripped)));
        Syntax.checkLimit(parts.size(), MAX_PARTS, "parts of a split text");
        from = at + 1;
      }
    }
    parts.removeIf(Bytes.EMPTY::equals);
    return parts;
  }

  private static String strip(String text, String stripped) {
    int from = 0;
    int to = text.length();
    while (from < to && stripped.indexOf(text.charAt(from)) >= 0) {
      from++;
    }
    while (from < to && stripped.indexOf(text.charAt(to - 1)) >= 0) {
      to--;
    }
    return text.substring(from, to);
  }

  private static Bytes format(List<Expression> args, ResultRow row) {
    String pattern = args.getFirst().text(row);
    StringBuilder out = new StringBuilder();
    for (int at = 0, next = 1; at < pattern.length(); at++) {
      if (pattern.charAt(at) != '%' || pattern.startsWith("%", ++at)) {
        out.append(pattern.charAt(at));
      } else if (pattern.startsWith("s", at) && next < args.size()) {
        Object value = args.get(next++).of(row);
        out.append(value == null ? "(null)" : Values.bytes(value).utf8());
      } else {
        throw new RefusalException("ERR format takes only string placeholders, and an argument for each");
      }
      Syntax.checkLimit(out.length(), MAX_TEXT, "characters in a formatted text");
    }
    return Bytes.of(out.toString());
  }
}
