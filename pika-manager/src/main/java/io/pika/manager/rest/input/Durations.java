package io.pika.manager.rest.input;

import io.pika.core.settings.SettingType;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/** The text form of ages and retention periods: durations as in settings files, weeks, sums such as {@code 1h30m}, and ISO 8601. */
public final class Durations {
  private static final Pattern BETWEEN_TERMS = Pattern.compile("(?<=[a-z]) *(?=\\d)");
  private static final Pattern WEEKS = Pattern.compile("w(?:eeks?)?$");

  private Durations() {}

  /** Throws IllegalArgumentException if the text is malformed or negative. */
  static long parseMs(String text) {
    String lower = text.strip().toLowerCase(Locale.ROOT);
    try {
      return lower.startsWith("p") && !lower.contains("-")
          ? Duration.parse(lower).toMillis()
          : BETWEEN_TERMS.splitAsStream(lower).map(Durations::term).reduce(Duration.ZERO, Duration::plus)
              .toMillis();
    } catch (DateTimeException | ArithmeticException e) {
      throw new IllegalArgumentException("not a duration", e);
    }
  }

  private static Duration term(String text) {
    String inDays = WEEKS.matcher(text).replaceFirst("d");
    return SettingType.DURATION.parse().apply(inDays).multipliedBy(inDays.equals(text) ? 1 : 7);
  }

  /** Parses the value of a request's field. */
  public static long fieldMs(String field, String text) {
    try {
      return parseMs(text);
    } catch (IllegalArgumentException malformed) {
      throw ApiError.badRequest("invalid_field", field + " cannot be '" + Call.printable(text) + "'",
          "use a duration with a unit, such as 30m, 24h or 7d, or 0");
    }
  }

  public static String format(long ms) {
    return ms == Duration.ofDays(1).toMillis()
        ? "24h"
        : SettingType.DURATION.format().apply(Duration.ofMillis(ms));
  }
}
