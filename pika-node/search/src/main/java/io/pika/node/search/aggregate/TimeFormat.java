package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.RefusalException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Formats a time as C's strftime does in the C locale and in UTC. */
final class TimeFormat {
  /** The conversions that stand for others. */
  static final Map<Character, String> COMPOSITES = Map.of('c', "%a %b %e %H:%M:%S %Y", 'D', "%m/%d/%y", 'x',
      "%m/%d/%y", 'F', "%Y-%m-%d", 'r', "%I:%M:%S %p", 'R', "%H:%M", 'T', "%H:%M:%S", 'X', "%H:%M:%S", 'n',
      "\n",
      't', "\t");
  private static final int MAX_LENGTH = 1023;

  private TimeFormat() {}

  /** Null if the result is empty or too long, as in Redis. */
  static @Nullable Bytes format(long seconds, String pattern) {
    StringBuilder out = new StringBuilder();
    append(out, LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC), pattern);
    return out.isEmpty() || out.length() > MAX_LENGTH ? null : Bytes.of(out.toString());
  }

  private static void append(StringBuilder out, LocalDateTime time, String pattern) {
    int at = 0;
    while (at < pattern.length() && out.length() <= MAX_LENGTH) {
      char letter = pattern.charAt(at++);
      if (letter != '%' || at == pattern.length()) {
        out.append(letter);
        continue;
      }
      boolean isUnpadded = pattern.charAt(at) == '-' && at + 1 < pattern.length();
      at += isUnpadded ? 1 : 0;
      char conversion = pattern.charAt(at++);
      String parts = COMPOSITES.get(conversion);
      if (parts != null) {
        append(out, time, parts);
      } else {
        String text = convert(conversion, time);
        out.append(isUnpadded ? text.replaceFirst("^[0 ]+(?=.)", "") : text);
      }
    }
  }

  private static String convert(char conversion, LocalDateTime time) {
    int fromSunday = time.getDayOfWeek().getValue() % 7;
    int halfDayHour = (time.getHour() + 11) % 12 + 1;
    return switch (conversion) {
      case 'a' -> name(time.getDayOfWeek()).substring(0, 3);
      case 'A' -> name(time.getDayOfWeek());
      case 'b', 'h' -> name(time.getMonth()).substring(0, 3);
      case 'B' -> name(time.getMonth());
      case 'C' -> padded("00", Math.floorDiv(time.getYear(), 100));
      case 'd' -> padded("00", time.getDayOfMonth());
      case 'e' -> padded("  ", time.getDayOfMonth());
      case 'g' -> padded("00", Math.floorMod(time.get(IsoFields.WEEK_BASED_YEAR), 100));
      case 'G' -> Integer.toString(time.get(IsoFields.WEEK_BASED_YEAR));
      case 'H' -> padded("00", time.getHour());
      case 'I' -> padded("00", halfDayHour);
      case 'j' -> padded("000", time.getDayOfYear());
      case 'k' -> padded("  ", time.getHour());
      case 'l' -> padded("  ", halfDayHour);
      case 'm' -> padded("00", time.getMonthValue());
      case 'M' -> padded("00", time.getMinute());
      case 'p' -> time.getHour() < 12 ? "AM" : "PM";
      case 'P' -> time.getHour() < 12 ? "am" : "pm";
      case 's' -> Long.toString(time.toEpochSecond(ZoneOffset.UTC));
      case 'S' -> padded("00", time.toLocalTime().toSecondOfDay() % 60);
      case 'u' -> Integer.toString(time.getDayOfWeek().getValue());
      case 'U' -> padded("00", (time.getDayOfYear() + 6 - fromSunday) / 7);
      case 'V' -> padded("00", time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
      case 'w' -> Integer.toString(fromSunday);
      case 'W' -> padded("00", (time.getDayOfYear() + 7 - time.getDayOfWeek().getValue()) / 7);
      case 'y' -> padded("00", Math.floorMod(time.getYear(), 100));
      case 'Y' -> Integer.toString(time.getYear());
      case 'z' -> "+0000";
      case 'Z' -> "GMT";
      case '%' -> "%";
      default -> throw unsupported(conversion);
    };
  }

  static RefusalException unsupported(char conversion) {
    return Syntax.unsupported("time conversion", "%" + conversion);
  }

  private static String name(Enum<?> dayOrMonth) {
    return dayOrMonth.name().charAt(0) + dayOrMonth.name().substring(1).toLowerCase(Locale.ROOT);
  }

  private static String padded(String padding, int number) {
    String digits = Integer.toString(number);
    return padding.substring(Math.min(padding.length(), digits.length())) + digits;
  }
}
