package io.pika.manager.monitoring.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.manager.control.Activity;
import io.pika.manager.monitoring.history.History.Curve;
import io.pika.manager.monitoring.history.History.Span;
import io.pika.testkit.disk.FakeDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Figures over time, from a clock that the test turns. */
final class HistoryTest {
  private static final long HOUR = 3600;
  private static final long DAY = 24 * HOUR;
  private static final long BEGUN = 1_800_000_000;

  private final FakeDisk disk = new FakeDisk();

  private static Map<Subject, Figures> figures(double perSecond, double keys) {
    return Map.of(Subject.CLUSTER, new Figures(new Activity(perSecond, List.of(0L, 10L), 0), 1, 2, 3, keys));
  }

  private static double[] values(Curve curve, Series series) {
    return curve.values().getOrDefault(series, new double[0]);
  }

  @Test
  void anHourAgoIsTenSecondsFineAndAWeekAgoCoarse() throws IOException {
    try (History history = new History(disk)) {
      for (long at = BEGUN; at < BEGUN + 8 * DAY; at += 60) {
        history.add(at, figures(at < BEGUN + DAY ? 100 : 200, 7));
      }
      long now = BEGUN + 8 * DAY;
      Curve hour = history.curve(Subject.CLUSTER, List.of(Series.OPERATIONS), new Span(now - HOUR, now, now),
          400);
      assertThat(hour.stepSeconds()).isEqualTo(10);
      Curve day = history.curve(Subject.CLUSTER, List.of(Series.KEYS), new Span(now - DAY, now, now), 2000);
      assertThat(day.stepSeconds()).isEqualTo(60);
      assertThat(values(day, Series.KEYS)).hasSize(1440).contains(7.0);
      Curve first = history.curve(Subject.CLUSTER, List.of(Series.OPERATIONS),
          new Span(BEGUN, BEGUN + HOUR, now),
          400);
      assertThat(first.stepSeconds()).isEqualTo(900);
      assertThat(values(first, Series.OPERATIONS)).containsOnly(100);
    }
  }

  @Test
  void stepsArePutTogetherUntilTheyAreFewEnough() throws IOException {
    try (History history = new History(disk)) {
      for (long at = BEGUN; at <= BEGUN + HOUR; at += 10) {
        history.add(at, figures(at / 10 % 2 * 100, 7));
      }
      Curve curve = history.curve(Subject.CLUSTER, List.of(Series.OPERATIONS),
          new Span(BEGUN, BEGUN + HOUR - 20, BEGUN + HOUR), 100);
      assertThat(curve.stepSeconds()).isEqualTo(40);
      assertThat(values(curve, Series.OPERATIONS)).hasSizeLessThanOrEqualTo(100).containsOnly(50);
    }
  }

  @Test
  void aRestartKeepsWhatWasAndLeavesAGapWhereNobodyLooked() throws IOException {
    try (History history = new History(disk)) {
      history.add(BEGUN, figures(100, 7));
      history.add(BEGUN + 10, figures(100, 7));
    }
    try (History history = new History(disk)) {
      history.add(BEGUN + 50, figures(300, 7));
      history.add(BEGUN + 60, figures(300, 7));
      Curve curve = history.curve(Subject.CLUSTER, List.of(Series.OPERATIONS, Series.P50),
          new Span(BEGUN, BEGUN + 60, BEGUN + 60), 400);
      assertThat(values(curve, Series.OPERATIONS)).containsExactly(100, 100, Double.NaN, Double.NaN,
          Double.NaN,
          300);
      assertThat(values(curve, Series.P50)[0]).isBetween(10.0, 25.0);
    }
  }

  @Test
  void theDiskIsBoundedAndATornTailCostsOneRow() throws IOException {
    try (History history = new History(disk)) {
      for (long at = BEGUN; at < BEGUN + 5 * HOUR; at += 10) {
        history.add(at, figures(1, 1));
      }
    }
    int rowBytes = 25 + Float.BYTES * Series.COUNT;
    byte[] written = disk.content("history-10s");
    assertThat(written.length + disk.content("history-10s.old").length)
        .isLessThanOrEqualTo(2 * 360 * rowBytes);
    byte[] torn = Arrays.copyOf(written, written.length - 3);
    disk.content("history-10s", torn);
    long now = BEGUN + 5 * HOUR;
    try (History history = new History(disk)) {
      double[] values = values(
          history.curve(Subject.CLUSTER, List.of(Series.KEYS), new Span(now - 100, now, now), 400),
          Series.KEYS);
      assertThat(values).hasSize(10).startsWith(1, 1, 1, 1, 1, 1, 1, 1, 1).endsWith(Double.NaN);
    }
  }

  @Test
  void aFullDiskIsNobodysTrouble() throws IOException {
    try (History history = new History(disk)) {
      disk.freeBytes(10);
      history.add(BEGUN, figures(1, 7));
      history.add(BEGUN + 10, figures(1, 7));
      disk.freeBytes(Long.MAX_VALUE);
      history.add(BEGUN + 20, figures(1, 8));
      history.add(BEGUN + 30, figures(1, 8));
    }
    try (History history = new History(disk)) {
      assertThat(values(history.curve(Subject.CLUSTER, List.of(Series.KEYS),
          new Span(BEGUN, BEGUN + 30, BEGUN + 30), 400), Series.KEYS)).containsExactly(Double.NaN, 7, 8);
    }
  }
}
