package io.pika.core.settings;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations such as {@code 1h30m}, and times in the past: ISO 8601, a Unix time, or an age. A time without an offset is UTC. */
public final class TimeText {
  private static final int MAX_CHARS = 64;
  private static final Pattern TIMESTAMP = Pattern.compile("(?<year>\\d{4})-?(?<month>\\d\\d)-?(?<day>\\d\\d)"
      + "(?:[T ](?<hour>\\d\\d):?(?<minute>\\d\\d)(?::?(?<second>\\d\\d(?:[.,]\\d{1,9})?))?"
      + " ?(?:Z|UTC|GMT|(?<offset>[+-]\\d\\d(?::?\\d\\d)?))?)?");
  private static final Pattern UNIX_TIME = Pattern
      .compile("@?(?:(?<seconds>\\d{10}(?:\\.\\d{1,9})?)|(?<millis>\\d{13}))");
  private static final Pattern BETWEEN_TERMS = Pattern.compile("(?<=[a-z]) *(?=\\d)");
  private static final Pattern WEEKS = Pattern.compile("w(?:eeks?)?$");

  private TimeText() {}

  /** Returns milliseconds since 1970; empty for the present. Throws IllegalArgumentException if the text is malformed. */
  public static OptionalLong pastMs(String text, long nowMs) {

    if (text.length() > MAX_CHARS) {
      throw new IllegalArgumentException("too long for a time");
    }
    String upper = text.strip().toUpperCase(Locale.ROOT);
    try {
      Matcher timestamp = TIMESTAMP.matcher(upper);
      if (timestamp.matches()) {
        return OptionalLong.of(timestampMs(timestamp));
      }
      Matcher unix = UNIX_TIME.matcher(upper);
      if (unix.matches()) {
        return OptionalLong.of(unix.group("millis") != null
            ? Long.parseLong(unix.group("millis"))
            : new BigDecimal(unix.group("seconds")).movePointRight(3).longValue());
      }
      long ageMs = upper.equals("NOW") ? 0 : durationMs(upper.replaceFirst("^(?:NOW ?)?-| AGO$", ""));
      return ageMs == 0 ? OptionalLong.empty() : OptionalLong.of(nowMs - ageMs);
    } catch (DateTimeException | IllegalArgumentException malformed) {
      throw new IllegalArgumentException("neither a time nor an age", malformed);
    }
  }

  private static long timestampMs(Matcher parts) {
    LocalDate date = LocalDate
        .parse(parts.group("year") + "-" + parts.group("month") + "-" + parts.group("day"));
    LocalTime time = parts.group("hour") == null
        ? LocalTime.MIDNIGHT
        : LocalTime.parse(parts.group("hour") + ":" + parts.group("minute") + ":"
            + Objects.requireNonNullElse(parts.group("second"), "00").replace(',', '.'));
    ZoneOffset offset = ZoneOffset.of(Objects.requireNonNullElse(parts.group("offset"), "Z"));
    return date.atTime(time).toInstant(offset).toEpochMilli();
  }

  /** Throws IllegalArgumentException if the text is malformed or negative. */
  public static long durationMs(String text) {
    String lower = text.strip().toLowerCase(Locale.ROOT);
    try {
      return lower.startsWith("p") && !lower.contains("-")
          ? Duration.parse(lower).toMillis()
          : BETWEEN_TERMS.splitAsStream(lower).map(TimeText::term).reduce(Duration.ZERO, Duration::plus)
              .toMillis();
    } catch (DateTimeException | ArithmeticException e) {
      throw new IllegalArgumentException("not a duration", e);
    }
  }

  private static Duration term(String text) {
    String inDays = WEEKS.matcher(text).replaceFirst("d");
    return SettingType.DURATION.parse().apply(inDays).multipliedBy(inDays.equals(text) ? 1 : 7);
  }
}
