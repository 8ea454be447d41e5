package io.pika.manager.rest.input;

import io.pika.core.settings.SettingType;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import java.time.Duration;

/** The text form of a table's idle time: a duration as in settings files, or {@code never} for 0. */
public final class SuspendAfter {
  public static final String DEFAULT = "5m";
  private static final String NEVER = "never";

  private SuspendAfter() {}

  /** A zero duration is refused: it could mean either "at once" or "never". */
  public static long parseMs(String text) {
    if (text.equalsIgnoreCase(NEVER)) {
      return 0;
    }
    Duration duration;
    try {
      duration = SettingType.DURATION.parse().apply(text);
    } catch (IllegalArgumentException malformed) {
      throw invalid(text);
    }
    if (duration.isZero()) {
      throw invalid(text);
    }
    return duration.toMillis();
  }

  public static String format(long ms) {
    return ms == 0 ? NEVER : SettingType.DURATION.format().apply(Duration.ofMillis(ms));
  }

  private static ApiError invalid(String text) {
    return ApiError.badRequest("invalid_field", "suspendAfter cannot be '" + Call.printable(text) + "'",
        "use a positive duration with a unit, such as 30s, 5m or 2h, or never");
  }
}
