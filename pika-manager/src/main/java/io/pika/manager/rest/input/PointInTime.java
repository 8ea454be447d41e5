package io.pika.manager.rest.input;

import io.pika.core.settings.TimeText;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Parses a time in the past: ISO 8601, a Unix time, or an age. A time without an offset is UTC. */
public final class PointInTime {
  private PointInTime() {}

  /** Returns milliseconds since 1970; empty for the present. */
  public static OptionalLong parse(@Nullable String text, long nowMs) {
    if (text == null) {
      return OptionalLong.empty();
    }
    try {
      return TimeText.pastMs(text, nowMs);
    } catch (IllegalArgumentException malformed) {
      throw invalid(text);
    }
  }

  private static ApiError invalid(String text) {
    return ApiError.badRequest("invalid_time", "'" + Call.printable(text) + "' is neither a time nor an age",
        "use ISO 8601, such as 2030-01-31T09:30:00Z, or an age with a unit, such as 90s, 10m or 1h30m");
  }
}
