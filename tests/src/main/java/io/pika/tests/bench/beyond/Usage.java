package io.pika.tests.bench.beyond;

import io.pika.tests.bench.server.ProcessFigures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * What the processes of a server used during one case. {@link ProcessFigures} defines the byte counts.
 *
 * @param peakRssBytes of the largest process, since its start
 */
record Usage(double cpuSeconds, double rcharBytes, double wcharBytes, double writtenBytes, double storeGets,
    long peakRssBytes) {
  /** Starts to count. The metrics are fetched outside the interval, because rendering them costs the server CPU time. */
  static Meter start(Database database) throws IOException {
    long storeGets = database.storeGets();
    List<Reading> readings = new ArrayList<>();
    for (long pid : database.target().pids()) {
      readings.add(new Reading(pid, ProcessFigures.of(List.of(pid))));
    }
    return new Meter(database, storeGets, List.copyOf(readings));
  }

  record Reading(long pid, ProcessFigures figures) {}

  /** The counters at the start of a case. */
  record Meter(Database database, long storeGets, List<Reading> readings) {
    /** A process that has started meanwhile counts in full, and one that has exited is left out. */
    Usage stop() throws IOException {
      List<Long> pids = database.target().pids();
      ProcessFigures now = ProcessFigures.of(pids);
      return new Usage(since(now, pids, ProcessFigures::cpuSeconds),
          since(now, pids, figures -> (double) figures.rcharBytes()),
          since(now, pids, figures -> (double) figures.wcharBytes()),
          since(now, pids, figures -> (double) figures.writtenBytes()),
          (double) (database.storeGets() - storeGets), ProcessFigures.peakRssBytes(pids));
    }

    private double since(ProcessFigures now, List<Long> pids, ToDoubleFunction<ProcessFigures> counter) {
      return counter.applyAsDouble(now) - readings.stream().filter(each -> pids.contains(each.pid()))
          .map(Reading::figures).mapToDouble(counter).sum();
    }
  }
}
