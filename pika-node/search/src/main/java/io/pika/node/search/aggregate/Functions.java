package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Values;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.RefusalException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;

/** The functions of expressions. Times are Unix seconds in UTC. */
final class Functions {
  private static final long DAY = 86_400;
  private static final long MAX_DAYS = 3_000_000;
  private static final int MAX_TEXT = 1 << 20;
  private static final int MAX_PARTS = 1024;

  private enum Name {
    ABS, CEIL, FLOOR, SQRT, LOG, LOG2, EXP, MINUTE, HOUR, DAY, MONTH, YEAR, DAYOFWEEK, DAYOFMONTH, DAYOFYEAR,
    MONTHOFYEAR,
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
      case EXISTS -> Expression.test(row -> first.of(row) != null);
      case UPPER ->
        row -> first.of(row) instanceof Bytes text ? Bytes.of(text.utf8().toUpperCase(Locale.ROOT)) : null;
      case LOWER -> row -> first.of(row) instanceof Bytes text ? Bytes.of(Analyzer.fold(text.utf8())) : null;
      case STRLEN -> row -> (double) Bytes.of(first.text(row)).size();
      case TO_NUMBER -> first::number;
      case TO_STR -> row -> Values.bytes(first.of(row));
      case STARTSWITH -> Expression.test(row -> first.text(row).startsWith(args.get(1).text(row)));
      case CONTAINS -> row -> occurrences(first.text(row), args.get(1).text(row), row.budget());
      case SUBSTR -> row -> substring(Bytes.of(first.text(row)), (int) args.get(1).number(row),
          (int) args.get(2).number(row));
      case CASE -> row -> args.get(Values.isTrue(first.of(row)) ? 1 : 2).of(row);
      case SPLIT -> row -> split(first.text(row), args.size() > 1 ? args.get(1).text(row) : ",");
      case FORMAT -> row -> format(args, row);
    };
  }

  private static boolean takes(Name name, int count) {
    return switch (name) {
      case STARTSWITH, CONTAINS -> count == 2;
      case SUBSTR, CASE -> count == 3;
      case SPLIT -> count <= 2;
      case FORMAT -> true;
      default -> count == 1;
    };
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

  private static List<Bytes> split(String text, String separators) {
    Syntax.checkLimit(separators.length(), MAX_PARTS, "separators");
    List<Bytes> parts = new ArrayList<>();
    for (int from = 0, at = 0; at <= text.length(); at++) {
      if (at == text.length() || separators.indexOf(text.charAt(at)) >= 0) {
        parts.add(Bytes.of(text.substring(from, at).strip()));
        Syntax.checkLimit(parts.size(), MAX_PARTS, "parts of a split text");
        from = at + 1;
      }
    }
    parts.removeIf(Bytes.EMPTY::equals);
    return parts;
  }

  private static Bytes format(List<Expression> args, ResultRow row) {
    String pattern = args.getFirst().text(row);
    StringBuilder out = new StringBuilder();
    for (int at = 0, next = 1; at < pattern.length(); at++) {
      if (pattern.charAt(at) != '%' || pattern.startsWith("%", ++at)) {
        out.append(pattern.charAt(at));
      } else if (pattern.startsWith("s", at) && next < args.size()) {
        out.append(Values.bytes(args.get(next++).of(row)).utf8());
      } else {
        throw new RefusalException("ERR format takes only string placeholders, and an argument for each");
      }
      Syntax.checkLimit(out.length(), MAX_TEXT, "characters in a formatted text");
    }
    return Bytes.of(out.toString());
  }
}
