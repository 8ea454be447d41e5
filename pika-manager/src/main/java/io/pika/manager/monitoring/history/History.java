package io.pika.manager.monitoring.history;

import io.pika.core.journal.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Figures over two weeks in bounded memory and disk: fine for the last hour, coarser for what is longer ago. Kept over a restart.
 * Thread-safe.
 */
public final class History implements Closeable {
  private final List<Ring> rings;

  /**
   * An answer.
   *
   * @param values by series, one for each step; NaN: there was no look in it
   */
  public record Curve(long stepSeconds, long fromSeconds, Map<Series, double[]> values) {}

  History(Disk disk) throws IOException {
    rings = List.of(new Ring(disk, Duration.ofSeconds(10), Duration.ofHours(1)),
        new Ring(disk, Duration.ofMinutes(1), Duration.ofDays(1)),
        new Ring(disk, Duration.ofMinutes(15), Duration.ofDays(14)));
  }

  synchronized void add(long nowSeconds, Map<Subject, Figures> figures) {
    rings.forEach(ring -> ring.add(nowSeconds, figures));
  }

  /**
   * Figures of a time, by the finest steps that there are of it.
   *
   * @param most values of each series; steps are put together until they are no more
   */
  public synchronized Curve curve(Subject subject, Collection<Series> series, Span span, int most) {
    Ring ring = rings.stream().filter(each -> each.reaches(span.fromSeconds, span.nowSeconds)).findFirst()
        .orElse(rings.getLast());
    long steps = Math.ceilDiv(Math.max(1, span.toSeconds - span.fromSeconds), ring.stepSeconds());
    long width = ring.stepSeconds() * Math.ceilDiv(steps, most);
    long from = span.fromSeconds - Math.floorMod(span.fromSeconds, width);
    int count = (int) Math.ceilDiv(span.toSeconds - from, width);
    Map<Series, double[]> values = new EnumMap<>(Series.class);
    for (Series one : series) {
      values.put(one, values(ring, subject, one, new Steps(from, width, count)));
    }
    return new Curve(width, from, values);
  }

  /** From when to when, and when this is asked. */
  public record Span(long fromSeconds, long toSeconds, long nowSeconds) {}

  private record Steps(long from, long width, int count) {}

  private static double[] values(Ring ring, Subject subject, Series series, Steps steps) {
    double[] sums = new double[steps.count];
    int[] counts = new int[steps.count];
    ring.forEach(row -> {
      long step = Math.floorDiv(row.atSeconds() - steps.from, steps.width);
      float value = row.value(subject, series);
      if (step >= 0 && step < steps.count && !Float.isNaN(value)) {
        sums[(int) step] += value;
        counts[(int) step]++;
      }
    });
    Arrays.setAll(sums, i -> counts[i] == 0 ? Double.NaN : sums[i] / counts[i]);
    return sums;
  }

  @Override
  public synchronized void close() throws IOException {
    for (Ring ring : rings) {
      ring.close();
    }
  }
}
