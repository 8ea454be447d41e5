package io.pika.manager.monitoring.history;

import io.pika.core.journal.Disk;
import io.pika.manager.control.Activity;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Figures in steps of one length, of a limited time back: what is looked at within a step becomes one row. Used under a lock. */
final class Ring implements Closeable {
  private final long stepSeconds;
  private final int kept;
  private final Deque<Row> rows = new ArrayDeque<>();
  private final RollingFile file;
  private final SortedMap<Long, Sum> open = new TreeMap<>();
  /** When the open step began; 0: there is none. */
  private long openedSeconds;

  /** Of one subject in the open step. */
  private static final class Sum {
    private Activity activity = Activity.NONE;
    private int looks;
    private final double[] gauges = new double[8];

    void add(Figures figures) {
      activity = activity.plus(figures.activity());
      looks++;
      ComputeFigures compute = figures.compute();
      double[] now = {figures.memory(), figures.disk(), figures.connections(), figures.keys(),
          compute.capacity(), compute.load(), compute.readers(), compute.writers()};
      for (int i = 0; i < now.length; i++) {
        gauges[i] += now[i];
      }
    }

    float[] values() {
      double[] means = Arrays.stream(gauges).map(sum -> sum / looks).toArray();
      return new float[]{(float) (activity.perSecond() / looks), activity.p50Micros(), activity.p99Micros(),
          (float) means[0], (float) means[1], (float) means[2], (float) means[3], (float) means[4],
          (float) means[5], (float) means[6], (float) means[7]};
    }
  }

  Ring(Disk disk, Duration step, Duration reach) throws IOException {
    this.stepSeconds = step.toSeconds();
    this.kept = (int) (reach.toSeconds() / stepSeconds);
    this.file = new RollingFile(disk, "history-" + stepSeconds + "s", kept, row -> keep(Row.decode(row)));
  }

  long stepSeconds() {
    return stepSeconds;
  }

  /** Whether it goes back so far, if the manager has been there. */
  boolean reaches(long fromSeconds, long nowSeconds) {
    return nowSeconds - fromSeconds <= kept * stepSeconds;
  }

  void add(long nowSeconds, Map<Subject, Figures> figures) {
    long step = nowSeconds - nowSeconds % stepSeconds;
    if (step < openedSeconds) {
      return; // the clock was set back: what is known stays until it has caught up
    }
    if (step > openedSeconds) {
      closeStep();
      openedSeconds = step;
    }
    figures.forEach((subject, one) -> open.computeIfAbsent(subject.code(), code -> new Sum()).add(one));
  }

  private void closeStep() {
    if (!open.isEmpty()) {
      SortedMap<Long, float[]> values = new TreeMap<>();
      open.forEach((subject, sum) -> values.put(subject, sum.values()));
      Row row = Row.of(openedSeconds, values);
      keep(row);
      file.append(row.encode());
      open.clear();
    }
  }

  private void keep(Row row) {
    openedSeconds = Math.max(openedSeconds, row.atSeconds() + 1);
    rows.addLast(row);
    while (rows.size() > kept) {
      rows.removeFirst();
    }
  }

  void forEach(Consumer<Row> visitor) {
    rows.forEach(visitor);
  }

  /** What is open is written, too: a restart goes on beside it. */
  @Override
  public void close() throws IOException {
    closeStep();
    file.close();
  }
}
