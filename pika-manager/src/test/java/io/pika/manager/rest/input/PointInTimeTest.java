package io.pika.manager.rest.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The spellings of a point in time. */
final class PointInTimeTest {
  private static final long NOW_MS = Instant.parse("2027-01-15T01:30:00Z").toEpochMilli();

  @ParameterizedTest
  @ValueSource(strings = {"2027-01-15T00:00:00Z", "2027-01-15t00:00:00.000123456z", "2027-01-15 00:00",
      "2027-01-15",
      "2027-01-15T02:00:00+02:00", "2027-01-14 19:00:00 -0500", "2027-01-15T00:00:00,0+00",
      "20270115T000000Z",
      "2027-01-15 00:00:00 UTC", "1799971200", "@1799971200.000", "1799971200000", "90m", " 1h30m ", "1.5H",
      "-90m",
      "now-90m", "1 hour 30 minutes ago", "5400s", "PT1H30M"})
  void allTheseMeanMidnight(String text) {
    assertThat(PointInTime.parse(text, NOW_MS))
        .hasValue(Instant.parse("2027-01-15T00:00:00Z").toEpochMilli());
  }

  @ParameterizedTest
  @ValueSource(strings = {"now", "0", "0s"})
  void thePresentHasNoFixedTime(String text) {
    assertThat(PointInTime.parse(text, NOW_MS)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "-", "10", "1h30", "+10m", "PT-1H", "soon", "2027-02-30",
      "2027-01-15T25:00",
      "2027-01-15 00:00 CET", "999999999999999999d"})
  void anUnclearTimeIsRefused(String text) {
    assertThatThrownBy(() -> PointInTime.parse(text, NOW_MS))
        .hasMessageContaining("neither a time nor an age");
  }
}
