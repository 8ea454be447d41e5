package io.pika.node.search.aggregate;

import io.pika.node.search.query.SearchBudget;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Month;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a time as C's strptime and timegm do. So a part that the pattern lacks is zero, even the day, the years start at 1900, and an offset
 * from UTC and any text after the pattern's end are ignored.
 */
final class TimeParser {
  private static final long DAY_SECONDS = 86_400;
  private static final long MAX_SECONDS = 99_999_999_999L;
  private static final Pattern OFFSET = Pattern.compile("\\s*+(Z|[+-]\\d\\d(:?\\d\\d)?)");

  private final String text;
  private int at;
  private long year = 1900;
  private long month = 1;
  private long day;
  private long dayOfYear;
  private long hour;
  private long minute;
  private long second;
  private boolean hasHalfDayHour;
  private boolean isAfternoon;

  private TimeParser(String text) {
    this.text = text;
  }

  /** Unix seconds, or null if the text does not fit the pattern. */
  static @Nullable Double parse(String text, String pattern, SearchBudget budget) {
    budget.spend((long) text.length() + pattern.length());
    TimeParser parser = new TimeParser(text);
    return parser.take(pattern) ? (Double) (double) parser.seconds() : null;
  }

  private long seconds() {
    long days = day == 0 && dayOfYear > 0
        ? LocalDate.of((int) year, 1, 1).toEpochDay() + dayOfYear - 1
        : LocalDate.of((int) year, (int) month, 1).toEpochDay() + day - 1;
    long hours = hasHalfDayHour ? hour % 12 + (isAfternoon ? 12 : 0) : hour;
    return days * DAY_SECONDS + hours * 3600 + minute * 60 + second;
  }

  private boolean take(String pattern) {
    int next = 0;
    while (next < pattern.length()) {
      char letter = pattern.charAt(next++);
      if (Character.isWhitespace(letter)) {
        skipSpaces();
      } else if (!((letter == '%' && next < pattern.length())
          ? convert(pattern.charAt(next++))
          : word("" + letter))) {
        return false;
      }
    }
    return true;
  }

  private boolean convert(char conversion) {
    String parts = TimeFormat.COMPOSITES.get(conversion);
    if (parts != null) {
      return take(parts);
    }
    hasHalfDayHour |= conversion == 'I' || conversion == 'l';
    return switch (conversion) {
      case 'a', 'A' -> name(List.of(DayOfWeek.values()), _ -> {});
      case 'b', 'B', 'h' -> name(List.of(Month.values()), value -> month = value);
      case 'd', 'e' -> number(1, 31, value -> day = value);
      case 'H', 'k' -> number(0, 23, value -> hour = value);
      case 'I', 'l' -> number(1, 12, value -> hour = value);
      case 'j' -> number(1, 366, value -> dayOfYear = value);
      case 'm' -> number(1, 12, value -> month = value);
      case 'M' -> number(0, 59, value -> minute = value);
      case 'p' -> {
        isAfternoon = word("PM");
        yield isAfternoon || word("AM");
      }
      case 's' -> number(0, MAX_SECONDS, value -> {
        year = 1970;
        day = 1;
        second = value;
      });
      case 'S' -> number(0, 61, value -> second = value);
      case 'y' -> number(0, 99, value -> year = value + (value < 69 ? 2000 : 1900));
      case 'Y' -> number(0, 9999, value -> year = value);
      case 'z' -> offset();
      case '%' -> word("%");
      default -> throw TimeFormat.unsupported(conversion);
    };
  }

  private void skipSpaces() {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
  }

  private boolean word(String word) {
    boolean found = text.regionMatches(true, at, word, 0, word.length());
    at += found ? word.length() : 0;
    return found;
  }

  /** A name or its first three letters. The target gets its position, from 1. */
  private boolean name(List<? extends Enum<?>> all, LongConsumer target) {
    for (int i = 0; i < all.size(); i++) {
      if (word(all.get(i).name()) || word(all.get(i).name().substring(0, 3))) {
        target.accept(i + 1L);
        return true;
      }
    }
    return false;
  }

  /** It has at most as many digits as the maximum. */
  private boolean number(long min, long max, LongConsumer target) {
    skipSpaces();
    int from = at;
    int end = Math.min(text.length(), from + Long.toString(max).length());
    long value = 0;
    while (at < end && value * 10 <= max && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
      value = value * 10 + text.charAt(at++) - '0';
    }
    target.accept(value);
    return at > from && value >= min && value <= max;
  }

  private boolean offset() {
    Matcher matcher = OFFSET.matcher(text).region(at, text.length());
    boolean found = matcher.lookingAt();
    at = found ? matcher.end() : at;
    return found;
  }
}
