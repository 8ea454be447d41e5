package io.pika.manager.rest.input;

import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses a time in the past: ISO 8601, a Unix time, or an age. A time without an offset is UTC. */
public final class PointInTime {
  private static final int MAX_CHARS = 64;
  private static final Pattern TIMESTAMP = Pattern.compile("(?<year>\\d{4})-?(?<month>\\d\\d)-?(?<day>\\d\\d)"
      + "(?:[T ](?<hour>\\d\\d):?(?<minute>\\d\\d)(?::?(?<second>\\d\\d(?:[.,]\\d{1,9})?))?"
      + " ?(?:Z|UTC|GMT|(?<offset>[+-]\\d\\d(?::?\\d\\d)?))?)?");
  private static final Pattern UNIX_TIME = Pattern
      .compile("@?(?:(?<seconds>\\d{10}(?:\\.\\d{1,9})?)|(?<millis>\\d{13}))");

  private PointInTime() {}

  /** Returns milliseconds since 1970; empty for the present. */
  public static OptionalLong parse(@Nullable String text, long nowMs) {
    if (text == null) {
      return OptionalLong.empty();
    }
    if (text.length() > MAX_CHARS) {
      throw invalid(text);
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
      long ageMs = upper.equals("NOW") ? 0 : Durations.parseMs(upper.replaceFirst("^(?:NOW ?)?-| AGO$", ""));
      return ageMs == 0 ? OptionalLong.empty() : OptionalLong.of(nowMs - ageMs);
    } catch (DateTimeException | IllegalArgumentException malformed) {
      throw invalid(text);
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

  private static ApiError invalid(String text) {
    return ApiError.badRequest("invalid_time", "'" + Call.printable(text) + "' is neither a time nor an age",
        "use ISO 8601, such as 2030-01-31T09:30:00Z, or an age with a unit, such as 90s, 10m or 1h30m");
  }
}
