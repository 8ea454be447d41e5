package io.pika.manager.rest.input;

import io.pika.core.settings.SettingType;
import io.pika.core.settings.TimeText;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import java.time.Duration;

/** The text form of ages and retention periods: durations as in settings files, weeks, sums such as {@code 1h30m}, and ISO 8601. */
public final class Durations {
  private Durations() {}

  /** Parses the value of a request's field. */
  public static long fieldMs(String field, String text) {
    try {
      return TimeText.durationMs(text);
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
